//! Faster allocation in cargo, the compiler and the linker.

use std::env;
use std::process::Command;

/// Settings that trade some memory for fewer page faults: for glibc's allocator in cargo and the linker, and for
/// jemalloc in rustc. They save about a tenth of a build, and don't change what is built.
const ALLOCATORS: [(&str, &str); 2] = [
    ("GLIBC_TUNABLES", "glibc.malloc.hugetlb=1:glibc.malloc.top_pad=8388608:glibc.malloc.tcache_count=65535"),
    ("MALLOC_CONF", "thp:always,metadata_thp:always"),
];

/// Gives a cargo those settings, except for any that the user has made.
pub fn tune(cargo: &mut Command) {
    if cfg!(all(target_os = "linux", target_arch = "x86_64")) {
        cargo.envs(ALLOCATORS.into_iter().filter(|(name, _)| env::var_os(name).is_none()));
    }
}

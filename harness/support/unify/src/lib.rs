//! This crate has no code: see its manifest. It names its dependencies only so that cargo does not warn of them as unused.

#[cfg(unix)]
use mio as _;
use {
    async_trait as _, bitflags as _, clap as _, libc as _, memchr as _, num_traits as _, serde as _, serde_core as _,
    serde_json as _, thiserror as _,
};

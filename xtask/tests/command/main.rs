//! The command as it is: the built binary, run in a copy of the checkout.
//!
//! All tests share one copy, because what cargo has compiled is bound to its path; each test gets it as it was, and has
//! it alone.

mod built;
mod checkout;
mod cli;
#[cfg(unix)]
mod ctrl_c;
mod hostile;
mod huge_run;
mod nodes;
mod plain_cargo;
mod project;
mod prove;
mod released;
mod short_way;
mod stages;
mod together;
mod update;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod wine;

//! The command as it is: the built binary, run in a copy of the checkout.
//!
//! The tests take turns at a copy, and each gets it as it was. Most link the engine and the chapters that were compiled
//! for the original; `checkout::Checkout` has the other builds.

#[cfg(unix)]
mod broken;
mod built;
mod checkout;
mod cli;
#[cfg(unix)]
mod ctrl_c;
mod deep_findings;
#[cfg(unix)]
mod editor;
mod help;
mod hostile;
mod huge_run;
mod in_a_class;
#[cfg(unix)]
mod no_verdict;
mod nodes;
mod ordinary_rust;
mod plain_cargo;
mod project;
mod prove;
mod released;
#[cfg(target_os = "linux")]
mod sandbox;
mod short_way;
mod stages;
#[cfg(unix)]
mod stand_ins;
mod template;
mod together;
mod update;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod wine;

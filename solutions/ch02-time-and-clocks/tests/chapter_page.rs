//! The process that the chapter's page shows.

#[path = "../../../lessons/src/ch02/doorbell.rs"]
mod doorbell;

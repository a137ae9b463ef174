//! The API of earlier releases that the course itself does not use. Instructors' exercises may, so it keeps compiling,
//! without a warning. Each item is hidden from the documentation, and exported at the path that it had.

pub(crate) mod names;
pub(crate) mod promise;
mod short_run;
pub mod stage;
pub(crate) mod table;

#[cfg(test)]
mod tests;

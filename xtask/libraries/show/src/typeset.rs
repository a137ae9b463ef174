//! The pages of the lessons, from their source to what a reader sees.
//!
//! [`expand`] serves the terminal and the book. It reads contracts with [`rust`], and writes them with [`prose`], [`links`] and
//! [`stages`]. [`render`] lays Markdown out for a terminal.

pub mod boxes;
pub mod expand;
pub mod include;
pub mod inline;
pub mod links;
pub(super) mod medium;
mod nodes;
pub mod practice;
pub mod prose;
mod question;
pub mod render;
pub mod rust;
pub mod stages;
pub mod table;

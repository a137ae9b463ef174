//! Rules that the source code of the whole course keeps.

mod circles;
mod layers;
mod safe_advice;

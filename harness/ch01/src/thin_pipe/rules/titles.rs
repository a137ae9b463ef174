//! The headlines of failure reports. Each is the name of a check, or a sentence of the contract that has no check of
//! its own.

use super::super::world::schedule::Forgery;

pub const EXACT_RECORDS: &str = "records_arrive_in_order_exactly_as_sent";
pub const COMPRESSIBLE: &str = "compressible_data_arrives_near_the_ideal_time";
pub const INCOMPRESSIBLE: &str = "incompressible_data_costs_little_more_than_itself";
pub const BATCHING: &str = "small_records_travel_together";
pub const LONE_RECORD: &str = "a_lone_record_is_not_held_back";
pub const WINDOW: &str = "the_sender_holds_no_more_than_its_window";
pub const TAKEN_AT_ONCE: &str = "a_record_is_taken_at_once_while_there_is_room";
pub const FINISH: &str = "finish_waits_until_everything_is_on_the_wire";
pub const BACKPRESSURE: &str = "a_slow_reader_slows_the_writer";
pub const CHANGED_BYTE: &str = "a_changed_byte_is_never_taken_for_data";
pub const CUT_STREAM: &str = "a_cut_is_never_a_clean_end";
pub const BOMB: &str = "a_decompression_bomb_is_refused";
pub const RETURNS_RECORDS: &str = "the_receiver_returns_what_was_sent";
pub const BROKEN_LINK: &str = "a_broken_link_is_reported";
pub const TOO_LARGE: &str = "a_record_too_large_is_refused";
pub const OUT_OF_PLACE: &str = "a_frame_out_of_place_is_an_error";
pub const HOSTILE_LENGTH: &str = "a_hostile_length_reserves_no_memory";

pub const FORMAT: &str = "The bytes on the wire follow the format";
pub const FITTING_RECORD: &str = "A record that fits into a frame is taken";
pub const REFUSAL_CHANGES_NOTHING: &str = "A record that is refused stays off the wire";
pub const NOT_HELD_BACK: &str = "No record is held back for longer than its linger time";
pub const FINISH_SUCCEEDS: &str = "A stream on a working link can be finished";
pub const NO_WAIT_WHEN_BROKEN: &str = "Once a write has failed, no call keeps waiting";
pub const NONE_AT_THE_END: &str = "After the end frame, every call returns `None`";
pub const DAMAGE_IS_AN_ERROR: &str = "A damaged stream ends in an error";
pub const FIRST_RECORDS: &str = "A damaged stream yields only a prefix of its records, then an error";
pub const ERROR_IS_FINAL: &str = "After an error, every later call is an error too";
pub const REFUSED_AT_ONCE: &str = "A hostile frame is refused without waiting for more bytes";
pub const LITTLE_MEMORY: &str = "A receiver uses little memory, whatever arrives";
pub const READS_LITTLE_AHEAD: &str = "A receiver reads only a few frames ahead";
const LONG_FRAME: &str = "A frame that is too long is an error";
const WHOLE_RECORDS: &str = "A frame that is not made of whole records is an error";
const UNKNOWN_KIND: &str = "A frame of an unknown kind is an error";

/// The title for not refusing this frame.
pub fn of_forgery(forgery: Forgery) -> &'static str {
    match forgery {
        Forgery::Frame { .. } | Forgery::Header { .. } | Forgery::Overlong { .. } => LONG_FRAME,
        Forgery::Record { .. } | Forgery::Torn { .. } | Forgery::Crumbs => WHOLE_RECORDS,
        Forgery::Bomb { .. } => BOMB,
        Forgery::Kind { .. } => UNKNOWN_KIND,
    }
}

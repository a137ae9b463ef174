//! The names of the contract's properties. A violation has the name of the broken property as its title, whichever
//! check has found it.

// The properties that have a check of the same name.
pub const NO_WAITING: &str = "no_trip_waits_for_another";
pub const UNLESS_REFUSED: &str = "a_trip_is_booked_unless_a_service_refuses";
pub const ONCE: &str = "a_leg_is_booked_once_and_cancelled_once";
pub const ORDER: &str = "legs_are_booked_in_order_and_cancelled_in_reverse";
pub const PIVOT: &str = "after_the_pivot_a_trip_only_goes_forward";
pub const ANSWERS: &str = "answers_are_true_and_in_time";
pub const ENDS: &str = "every_trip_ends_with_all_or_nothing";
pub const DISKS: &str = "disks_are_small_again";

// The titles of the sentences of the contract that have no check of their own.
pub const KEEPS_CALLS: &str = "A service forgets nothing";
pub const OWN_SERVICE: &str = "A service is called only for its own legs, exactly as the client requested them";
pub const ENDS_SOON: &str = "A trip that meets no fault ends in time";
pub const STAYS_ENDED: &str = "Nothing is booked or cancelled for a trip after its deadline";

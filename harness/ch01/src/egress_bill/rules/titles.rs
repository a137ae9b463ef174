//! The titles under which violations are reported. Each names the part of the contract that was broken.

// The names of checks.
pub const AT_HOME: &str = "a_replica_at_home_is_read_at_home";
pub const BILL: &str = "the_bill_is_at_most_twice_the_optimum";
pub const ANSWER: &str = "the_answer_is_that_of_a_single_machine";
pub const AVERAGE: &str = "an_average_is_that_of_all_rows";
pub const EACH_ROW_ONCE: &str = "every_row_counts_once";
pub const ROUTED_AROUND: &str = "a_dead_region_is_routed_around";
pub const DETOUR_AT_ONCE: &str = "the_detour_begins_at_once";
pub const DETOUR_BILL: &str = "the_detour_is_cheap_too";
pub const DEADLINE: &str = "the_deadline_holds_to_the_millisecond";
pub const NO_PARTIAL_ANSWER: &str = "no_answer_is_better_than_part_of_one";
pub const FILTERS: &str = "filters_run_where_the_data_is";
pub const AGGREGATES: &str = "aggregates_run_where_the_data_is";
pub const GAPS: &str = "what_is_missing_somewhere_spoils_no_answer";
pub const LARGE_SUM: &str = "a_sum_may_outgrow_64_bits";
pub const SAME_TIME: &str = "regions_are_asked_at_the_same_time";
pub const TOO_SLOW: &str = "a_region_too_slow_for_the_deadline_is_avoided";
pub const NOT_ENOUGH_TIME: &str = "a_query_without_enough_time_is_refused";

// Sentences of the contract that have no check of their own.
pub const RESULTS_ONLY: &str = "Only results leave their region";
pub const REPLICAS_ONLY: &str = "A region is asked only for the replicas that it holds";
pub const AT_ONCE: &str = "A subquery that has nothing to wait for is sent at once";
pub const NOT_ASKED_AGAIN: &str = "A region that has failed is not asked again";
pub const ENDS: &str = "Every query ends within 200 seconds";

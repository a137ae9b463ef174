//! The titles of failure reports. The first group are the names of checks, which the table of checks uses too. The
//! second are sentences of the contract that have no check of their own.

pub const AT_ONCE: &str = "a_call_goes_out_at_once";
pub const SECOND_ATTEMPT: &str = "a_failed_call_is_tried_once_more_elsewhere";
pub const DEPARTED: &str = "a_departed_instance_gets_no_calls";
pub const DRAINING: &str = "a_draining_instance_gets_no_new_calls";
pub const FINISHES: &str = "a_draining_instance_finishes_what_it_has";
pub const NEW_SHARE: &str = "a_new_instance_gets_its_share_soon";
pub const EQUAL_LOAD: &str = "equal_instances_get_equal_load";
pub const SLOW_GETS_LESS: &str = "a_slow_instance_gets_less";
pub const NO_TRACE: &str = "calls_given_up_leave_no_trace";
pub const EJECTION: &str = "a_failing_instance_is_ejected";
pub const NO_EARLY_EJECTION: &str = "a_few_failures_eject_nobody";
pub const PROBING: &str = "an_ejected_instance_is_probed";
pub const ONE_PROBE: &str = "probes_go_one_at_a_time";
pub const FAILED_PROBE: &str = "a_failed_probe_ejects_again";
pub const LAST_RESORT: &str = "with_everybody_ejected_calls_still_go_out";
pub const STAYS_DEPARTED: &str = "old_news_does_not_bring_back_the_dead";
pub const LAST_KNOWN_SET: &str = "the_last_known_set_serves_while_the_registry_is_down";
pub const FOLLOWS_AGAIN: &str = "news_is_followed_again_once_the_registry_is_back";
pub const NOT_HAMMERED: &str = "a_registry_that_is_down_is_not_hammered";
pub const RECOVERED_SHARE: &str = "a_recovered_instance_gets_its_share_again";
pub const STAYS_IN_USE: &str = "old_news_does_not_remove_the_living";

pub const OUTCOME: &str = "A call returns its last attempt's outcome at once";
pub const NO_INSTANCES: &str = "A call that makes no attempt fails with NoInstances";
pub const NOT_DROPPED: &str = "An attempt is not dropped while its caller waits";
pub const STAYS_DRAINING: &str = "A stale registry event does not restore a draining instance";
pub const STILL_IN_USE: &str = "An instance that is up still gets calls once the registry is back";
pub const ASKED_AGAIN: &str = "After an error, the registry is asked again in time";
pub const ONLY_AFTER_A_FAILURE: &str = "A second attempt is sent only after the first has failed";
pub const SECOND_AT_ONCE: &str = "A second attempt is sent at once";
pub const SECOND_IS_ALLOWED: &str = "A second attempt goes only to an instance that may get calls";
pub const SUCCEEDS: &str = "A call succeeds if every instance that is up is working";

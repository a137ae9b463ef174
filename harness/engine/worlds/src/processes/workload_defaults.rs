//! The items that are the same in most workloads.

/// Gives the named items of a [`Workload`](crate::processes::Workload) their usual definitions. The trait can't have
/// these as defaults, because each needs a bound that the trait does not ask for.
///
/// | item | definition | what it needs |
/// |---|---|---|
/// | `ASK_DATA` | A token identifies a request by its data, so the request can be reworded. | `Ask` is `Debug`. |
/// | `SOURCE` | `replay --as-test` prints requests as Rust. | `Ask` and `Extra` are `Serialize`. |
/// | `configs` | The nodes have no configuration. | `Config` is `()`. |
#[macro_export]
macro_rules! workload_defaults {
    (@ASK_DATA) => {
        const ASK_DATA: $crate::processes::Data<Self::Ask> = ::std::fmt::Debug::fmt;
    };
    (@SOURCE) => {
        const SOURCE: Option<$crate::processes::source::Source<Self::Ask, Self::Extra>> = $crate::processes::source::Source::BY_SERDE;
    };
    (@configs) => {
        fn configs(schedule: &$crate::processes::Schedule<Self>) -> Vec<()> {
            vec![(); schedule.setup.nodes]
        }
    };
    ($($item:ident),+) => {
        $($crate::workload_defaults!(@$item);)+
    };
}

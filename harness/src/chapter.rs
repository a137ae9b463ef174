//! Which exercises a chapter has, and which types of the learner's each of them grades.
//!
//! Every chapter has its own table, in its own crate. So work on one chapter touches no file of another, and nobody
//! compiles a chapter that they are not asking for.

/// The table of a chapter: a line for every exercise, in the order of the course.
///
/// ```
/// # mod walls {
/// #     pub fn exercise<B>() -> harness::exercise::Exercise { unimplemented!() }
/// #     pub fn remote() -> harness::exercise::Exercise { unimplemented!() }
/// #     pub fn serve<B>() -> Box<dyn harness::serve::Service> { unimplemented!() }
/// # }
/// # pub const TITLES: harness::exercise::ChapterTitles = harness::exercise::ChapterTitles { titles: &[], about_crashes: &[] };
/// harness::chapter! { $crate;
///     "walls": walls::<Bricklayer>;
/// }
/// # fn main() {}
/// ```
///
/// says that the module `walls` of this crate has the functions `exercise`, `remote` and `serve`, that it grades the
/// learner's type `Bricklayer`, and that the learner's crate has a feature `walls` for it. The feature has the
/// exercise's name. The name appears twice because a macro can't turn a name into a string where `cfg` needs one.
/// `$crate` is passed so that the generated macros can refer to the crate of the table. There are three generated
/// macros, all for use in other crates:
///
/// - `exercise!(walls, path::to::module)`: the [`Exercise`](crate::exercise::Exercise), with the learner's types in
///   that module. If the types are `Debug`, that shows the state of nodes;
/// - `serve!(walls, path::to::module)`: a function that makes a worker's service, which runs the same types in a
///   separate process;
/// - `grade!(package)`: the `main` of a test target that grades every module of `package` whose feature is on.
///
/// There is also a function `remotes`. It returns the exercises as a judge plays them, with the learner's code in other
/// processes. Every exercise gets the chapter's [`TITLES`](crate::exercise::ChapterTitles).
#[macro_export]
macro_rules! chapter {
    ($d:tt $krate:tt; $($feature:tt: $id:ident::<$($type:ident),+>;)*) => {
        /// An exercise of this chapter by its id, with the learner's code in the module given.
        #[macro_export]
        macro_rules! exercise {
            $(($id, $d($d module:ident)::+) => {{
                $($crate::show_memory_of!($d($d module)::+::$type);)+
                $d $krate::$id::exercise::<$($d($d module)::+::$type),+>().with_titles($d $krate::TITLES)
            }};)*
            ($d id:ident, $d($d module:ident)::+) => {
                compile_error!(concat!("this chapter has no exercise `", stringify!($d id), "`"))
            };
        }

        /// The exercises of this chapter, with the learner's code in separate processes.
        pub fn remotes() -> ::std::vec::Vec<$crate::exercise::Named> {
            ::std::vec::Vec::from([$(#[cfg(feature = $feature)] ($feature, (|| $id::remote().with_titles(TITLES)) as fn() -> _),)*])
        }

        /// The function that makes a worker's service, with the learner's code in the module given.
        #[macro_export]
        macro_rules! serve {
            $(($id, $d($d module:ident)::+) => {
                || {
                    $($crate::show_memory_of!($d($d module)::+::$type);)+
                    $d $krate::$id::serve::<$($d($d module)::+::$type),+>()
                }
            };)*
        }

        /// The `main` of this chapter's test target: every exercise whose feature is on.
        #[macro_export]
        macro_rules! grade {
            $((@isolated $id, $d package:ident) => {
                (|| {
                    let serve = $d $krate::serve!($id, $d package::$id);
                    $crate::grade::isolation::isolate($feature, $d $krate::$id::remote, serve).with_titles($d $krate::TITLES)
                }) as fn() -> _
            };)*
            ($d package:ident) => {
                fn main() -> ::std::process::ExitCode {
                    // `cargo xtask` sets the two `FAULTLINES_` variables when it compiles. The branch that a constant does
                    // not take is not compiled.
                    let main: fn(_) -> _ = const {
                        if option_env!("FAULTLINES_TEXT").is_some() {
                            $crate::grade::supervised
                        } else {
                            |exercises| {
                                let isolated = [$(#[cfg(feature = $feature)] ($feature, $d $krate::grade!(@isolated $id, $d package)),)*];
                                $crate::grade::main_with_isolation(exercises, &isolated)
                            }
                        }
                    };
                    main(::std::vec::Vec::from([$(
                        #[cfg(feature = $feature)]
                        ($feature, const {
                            if $crate::grade::isolation::is_listed(option_env!("FAULTLINES_ISOLATED"), $feature) {
                                $d $krate::grade!(@isolated $id, $d package)
                            } else {
                                (|| $d $krate::exercise!($id, $d package::$id)) as fn() -> _
                            }
                        }),
                    )*]))
                }
            };
        }
    };
}

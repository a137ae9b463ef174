//! As much of a value's type as it takes to follow a hash table, and what the standard library's methods make of it.

/// Larger shapes are given up, because `let a = (a, a);` doubles one in each line.
const MAX_SIZE: usize = 40;

/// The methods of a map or a set that go through its elements.
pub(super) const ITERATING: [&str; 15] = [
    "iter",
    "iter_mut",
    "into_iter",
    "keys",
    "into_keys",
    "values",
    "values_mut",
    "into_values",
    "drain",
    "retain",
    "extract_if",
    "union",
    "intersection",
    "difference",
    "symmetric_difference",
];

/// A collection whose order differs from run to run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::course::scan) enum Table {
    Map,
    Set,
}

impl Table {
    /// Its name, that of its sorted counterpart, and what that one sorts.
    pub fn names(self) -> (&'static str, &'static str, &'static str) {
        match self {
            Table::Map => ("HashMap", "BTreeMap", "keys"),
            Table::Set => ("HashSet", "BTreeSet", "elements"),
        }
    }
}

/// A type. References, smart pointers, locks and their guards have the shape of what they hold.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) enum Shape<'s> {
    #[default]
    Unknown,
    /// A struct, an enum, or any other type that has only a name here.
    Named(&'s str),
    Tuple(Vec<Shape<'s>>),
    /// An `Option`, a `Result`, or the entry of a map.
    Optional(Box<Shape<'s>>),
    /// A list, a set or an iterator, with its item.
    Items(Option<Table>, Box<Shape<'s>>),
    /// A map, with the tuple of its key and value.
    Map(Option<Table>, Box<Shape<'s>>),
}

impl<'s> Shape<'s> {
    /// The type of this name with these arguments.
    pub fn of(name: &'s str, arguments: &[Shape<'s>]) -> Self {
        let argument = |at: usize| arguments.get(at).cloned().unwrap_or_default();
        let pair = || Box::new(Shape::Tuple(vec![argument(0), argument(1)]));
        // With a hasher that has no random seed, the order is the same in each run.
        let is_seeded = |at: usize| matches!(argument(at), Shape::Unknown | Shape::Named("RandomState"));
        match name {
            "_" => Shape::Unknown,
            "HashMap" => Shape::Map(is_seeded(2).then_some(Table::Map), pair()),
            "HashSet" => Shape::Items(is_seeded(1).then_some(Table::Set), Box::new(argument(0))),
            "BTreeMap" => Shape::Map(None, pair()),
            "Vec" | "VecDeque" | "BTreeSet" | "BinaryHeap" | "LinkedList" => argument(0).listed(),
            "Option" | "Result" => argument(0).optional(),
            "Box" | "Rc" | "Arc" | "Weak" | "Cow" | "Cell" | "RefCell" | "Ref" | "RefMut" | "Mutex" | "RwLock"
            | "LazyLock" | "OnceLock" => argument(0),
            _ if name.ends_with("Guard") && !arguments.is_empty() => argument(0),
            _ => Shape::Named(name),
        }
    }

    /// A list of these.
    pub fn listed(self) -> Self {
        Shape::Items(None, Box::new(self))
    }

    pub fn optional(self) -> Self {
        Shape::Optional(Box::new(self))
    }

    /// The kind of hash table that it is.
    pub fn table(&self) -> Option<Table> {
        match self {
            Shape::Items(table, _) | Shape::Map(table, _) => *table,
            _ => None,
        }
    }

    /// What a `for` loop gets from it.
    pub fn item(&self) -> Self {
        match self {
            Shape::Optional(item) | Shape::Items(_, item) | Shape::Map(_, item) => (**item).clone(),
            _ => Shape::Unknown,
        }
    }

    /// What a key or an index finds in it.
    pub fn value(&self) -> Self {
        if let Shape::Map(_, pair) = self { pair.part(1) } else { self.item() }
    }

    /// A part of a tuple.
    pub fn part(&self, at: usize) -> Self {
        if let Shape::Tuple(parts) = self { parts.get(at).cloned().unwrap_or_default() } else { Shape::Unknown }
    }

    /// What is in an `Option` or a `Result`. That of `lock` has no shape of its own, so anything else stays as it is.
    pub fn unwrapped(&self) -> Self {
        if let Shape::Optional(inner) = self { (**inner).clone() } else { self.clone() }
    }

    /// This shape, with its unknown parts taken from the other.
    pub fn or(self, other: Self) -> Self {
        match self {
            Shape::Unknown => other,
            Shape::Items(table, item) => Shape::Items(table, Box::new(item.or(other.item()))),
            Shape::Map(table, pair) => Shape::Map(table, Box::new(pair.or(other.item()))),
            Shape::Optional(inner) => inner.or(other.unwrapped()).optional(),
            Shape::Tuple(parts) => Shape::Tuple((0..).zip(parts).map(|(at, it)| it.or(other.part(at))).collect()),
            Shape::Named(_) => self,
        }
    }

    /// This shape, with arguments in place of the parameters of a generic alias.
    pub fn with(&self, parameters: &[&str], arguments: &[Self]) -> Self {
        let with = |shape: &Self| shape.with(parameters, arguments);
        match self {
            Shape::Unknown => Shape::Unknown,
            Shape::Named(name) => match parameters.iter().take(MAX_SIZE).position(|it| it == name) {
                Some(at) => arguments.get(at).cloned().unwrap_or_default(),
                None => self.clone(),
            },
            Shape::Tuple(parts) => Shape::Tuple(parts.iter().map(with).collect()),
            Shape::Optional(inner) => with(inner).optional(),
            Shape::Items(table, item) => Shape::Items(*table, Box::new(with(item))),
            Shape::Map(table, pair) => Shape::Map(*table, Box::new(with(pair))),
        }
    }

    /// This shape, unless it is too large to be followed.
    pub fn bounded(self) -> Self {
        if self.size() <= MAX_SIZE { self } else { Shape::Unknown }
    }

    fn size(&self) -> usize {
        1 + match self {
            Shape::Unknown | Shape::Named(_) => 0,
            Shape::Tuple(parts) => parts.iter().map(Shape::size).sum(),
            Shape::Optional(inner) | Shape::Items(_, inner) | Shape::Map(_, inner) => inner.size(),
        }
    }

    /// The parameters of a closure that is given to this method.
    pub fn closure_parameters(&self, method: &str) -> Vec<Self> {
        match (self, method) {
            (_, "with" | "with_borrow" | "with_borrow_mut") => vec![self.clone()],
            (_, "map_err" | "or_else" | "unwrap_or_else") => Vec::new(),
            (Shape::Map(_, pair), "retain" | "extract_if") => vec![pair.part(0), pair.part(1)],
            (_, "fold" | "try_fold" | "scan") => vec![Shape::Unknown, self.item()],
            _ => vec![self.item(), self.item()],
        }
    }

    /// What a method of the standard library returns. `argument` is its last one; for a closure, what that returns.
    pub fn after(&self, method: &str, argument: Self) -> Self {
        let is_optional = matches!(self, Shape::Optional(_));
        match method {
            "lock" | "try_lock" | "read" | "write" | "borrow" | "borrow_mut" | "clone" | "cloned" | "copied"
            | "to_owned" | "to_vec" | "as_ref" | "as_mut" | "as_deref" | "as_deref_mut" | "as_slice" | "into_inner"
            | "upgrade" | "ok" | "ok_or" | "ok_or_else" | "map_err" | "and_modify" | "filter" | "rev" | "skip"
            | "take" | "skip_while" | "take_while" | "chain" | "peekable" | "split_off" => self.clone(),
            "unwrap" | "expect" | "unwrap_or_default" => self.unwrapped(),
            "unwrap_or"
            | "unwrap_or_else"
            | "or_default"
            | "or_insert"
            | "or_insert_with"
            | "get_or_init"
            | "get_or_insert_with"
            | "get_or_insert_default" => self.unwrapped().or(argument),
            "remove" | "swap_remove" if matches!(self, Shape::Items(..)) => self.item(),
            "get" | "get_mut" | "remove" | "entry" => self.value().optional(),
            "first" | "first_mut" | "last" | "last_mut" | "front" | "front_mut" | "back" | "back_mut" | "pop"
            | "pop_front" | "pop_back" | "pop_first" | "pop_last" | "first_key_value" | "last_key_value" | "next"
            | "next_back" | "nth" | "find" | "min_by_key" | "max_by_key" | "min_by" | "max_by" => {
                self.item().optional()
            }
            "keys" | "into_keys" => self.item().part(0).listed(),
            "values" | "values_mut" | "into_values" => self.value().listed(),
            "enumerate" => Shape::Tuple(vec![Shape::Unknown, self.item()]).listed(),
            "zip" => Shape::Tuple(vec![self.item(), argument.item()]).listed(),
            "map" if is_optional => argument.optional(),
            "map" => argument.listed(),
            "filter_map" | "flat_map" => argument.item().listed(),
            "flatten" if is_optional => self.item(),
            "flatten" => self.item().item().listed(),
            "and_then" | "find_map" | "map_or" | "map_or_else" | "with" | "with_borrow" | "with_borrow_mut" => argument,
            "collect" | "range" | "range_mut" => self.item().listed(),
            _ if ITERATING.contains(&method) => self.item().listed(),
            _ => Shape::Unknown,
        }
    }
}

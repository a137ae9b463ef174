//! The tables do what the standard library's do, in an order that follows from the seed.

use std::collections::{BTreeMap, BTreeSet};

use rand::RngExt;
use seeded_std::collections::{HashMap, HashSet};
use seeded_std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash, Hasher, RandomState};
use sim::Seed;
use sim::digest::digest;
use sim::hashing::Hashing;

fn in_process<T>(seed: u64, work: impl FnOnce() -> T) -> T {
    let mut hashing = Hashing::new(Seed::new(seed));
    let _entered = hashing.enter();
    work()
}

/// The same code, compiled once with each library.
macro_rules! with_both {
    ($($code:item)*) => {
        mod standard {
            use std as library;
            $($code)*
        }
        mod seeded {
            use seeded_std as library;
            $($code)*
        }
    };
}

with_both! {
    use std::fmt::Debug;

    use library::collections::hash_map::{self, DefaultHasher, Entry};
    use library::collections::{HashMap, HashSet, hash_set};
    use library::hash::BuildHasherDefault;
    use library::sync::Mutex;

    static TABLE: Mutex<HashMap<u8, u8, BuildHasherDefault<DefaultHasher>>> =
        Mutex::new(HashMap::with_hasher(BuildHasherDefault::new()));

    /// Neither iteration nor `Debug` asks for `Hash`.
    #[derive(Clone, Debug, Default)]
    struct Wrapper<K, V>(HashMap<K, V>);

    impl<K, V> Wrapper<K, V> {
        fn keys(&self) -> hash_map::Keys<'_, K, V> {
            self.0.keys()
        }
    }

    fn shorter_lifetime<'a>(set: &'a HashSet<&'static str>) -> hash_set::Iter<'a, &'a str> {
        let set: &'a HashSet<&'a str> = set;
        set.iter()
    }

    fn sorted<T: Ord + Debug>(items: impl IntoIterator<Item = T>) -> String {
        let mut items = Vec::from_iter(items);
        items.sort();
        format!("{items:?}")
    }

    pub fn uses_of_a_map() -> Vec<String> {
        let mut map = HashMap::from([("a".to_owned(), 1), ("b".to_owned(), 2), ("c".to_owned(), 3)]);
        *map.entry("a".to_owned()).and_modify(|count| *count += 10).or_insert(0) += 1;
        *map.entry("d".to_owned()).or_default() += 4;
        map.entry("long".to_owned()).or_insert_with_key(|key| key.len() as i32);
        let mut results = vec![format!("{:?}", (map["a"], map.get_key_value("b"), map.contains_key("z")))];
        if let Entry::Occupied(entry) = map.entry("b".to_owned()) {
            results.push(format!("{entry:?}"));
            results.push(format!("{:?}", entry.remove_entry()));
        }
        if let [Some(a), Some(c), None] = map.get_disjoint_mut(["a", "c", "z"]) {
            std::mem::swap(a, c);
        }
        map.values_mut().for_each(|value| *value *= 2);
        results.push(sorted(map.extract_if(|key, _| key.len() > 1)));
        results.push(sorted(Wrapper(map.clone()).keys()));
        results.push(sorted(map.clone().into_values()));
        // The borrow of an iterator ends with its last use.
        let mut keys = map.keys();
        let first = keys.next().cloned().unwrap();
        let value = map.remove(&first).unwrap();
        map.insert(first, value);
        results.push(sorted(map.drain()));
        results.push(format!("{map:?} {} {:?}", map.capacity() >= 3, TABLE.lock().unwrap().insert(1, 1)));
        results
    }

    pub fn uses_of_a_set() -> Vec<String> {
        let mut low: HashSet<u8> = (0..5).collect();
        let high = HashSet::from([3, 4, 5]);
        let mut results = Vec::from([&low | &high, &low & &high, &low ^ &high, &low - &high].map(sorted));
        results.push(format!("{:?}", (low.is_disjoint(&high), low.is_subset(&high), low.is_superset(&(&low & &high)))));
        results.push(format!("{:?}", (low.insert(1), low.replace(2), low.take(&3), low.remove(&9), low.get(&4))));
        low.extend(&high);
        low.retain(|value| *value != 0);
        results.push(sorted(low.extract_if(|value| value % 2 == 0)));
        results.push(sorted(low.drain()));
        results.push(format!("{:?}", shorter_lifetime(&HashSet::from(["a"]))));
        results
    }
}

#[test]
fn code_for_the_standard_library_compiles_and_gives_the_same_results() {
    assert_eq!(seeded::uses_of_a_map(), standard::uses_of_a_map());
    assert_eq!(seeded::uses_of_a_set(), standard::uses_of_a_set());
}

/// Many keys share a hash.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Colliding(u8);

impl Hash for Colliding {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_u8(self.0 % 16);
    }
}

#[test]
fn random_operations_leave_what_they_leave_in_a_sorted_map() {
    let mut random = Seed::new(1).stream("operations");
    let mut map = HashMap::new();
    let mut model = BTreeMap::new();
    for step in 0..20_000_u32 {
        let key = Colliding(random.random_range(0..64));
        let order = Vec::from_iter(map.keys().copied());
        match random.random_range(0..40) {
            0..25 => assert_eq!(map.insert(key, step), model.insert(key, step)),
            25..37 => assert_eq!(map.remove(&key), model.remove(&key)),
            37 => assert!(map.iter_mut().map(|(key, _)| *key).eq(order)),
            38 => assert!(map.clone().into_keys().eq(order)),
            _ => {
                let mut visited = Vec::new();
                map.retain(|other, _| {
                    visited.push(*other);
                    other.0 % 3 != key.0 % 3
                });
                model.retain(|other, _| other.0 % 3 != key.0 % 3);
                assert_eq!(visited, order);
            }
        }
        assert_eq!(BTreeMap::from_iter(map.clone()), model);
        assert_eq!(map.get(&key), model.get(&key));
    }
}

#[test]
fn the_order_depends_only_on_the_keys_and_on_the_process_that_iterates() {
    let upwards: HashSet<u32> = in_process(7, || (0..8).collect());
    let mut downwards: HashSet<u32> = in_process(8, || (0..100).rev().collect());
    downwards.retain(|value| *value < 8);
    let decoded: HashSet<u32> = postcard::from_bytes(&postcard::to_allocvec(&upwards).unwrap()).unwrap();
    for set in [&upwards, &downwards, &decoded] {
        // Tokens name runs, so this order must be the same on every machine and in every version.
        assert_eq!(in_process(1, || Vec::from_iter(set.clone())), [4, 1, 6, 5, 2, 3, 7, 0]);
        assert_eq!(digest(set), digest(&upwards));
    }
}

#[test]
fn every_order_occurs_in_some_process() {
    let set = HashSet::from(["a", "b", "c", "d"]);
    let orders: BTreeSet<_> = (0..500).map(|seed| in_process(seed, || Vec::from_iter(set.clone()))).collect();
    assert_eq!(orders.len(), 24);
}

#[test]
fn with_a_fixed_hasher_all_processes_have_the_same_order() {
    let set: HashSet<u32, BuildHasherDefault<DefaultHasher>> = (0..20).collect();
    assert_eq!(in_process(1, || Vec::from_iter(set.clone())), in_process(2, || Vec::from_iter(set.clone())));
}

#[test]
fn a_map_is_encoded_like_the_standard_librarys_and_its_hash_covers_its_values() {
    let map = HashMap::from([(1_u8, 'a'), (2, 'b')]);
    let standard: std::collections::HashMap<u8, char> =
        postcard::from_bytes(&postcard::to_allocvec(&map).unwrap()).unwrap();
    assert_eq!(postcard::from_bytes(&postcard::to_allocvec(&standard).unwrap()), Ok(map.clone()));
    assert_ne!(digest(&map), digest(&HashMap::from([(1_u8, 'b'), (2, 'a')])));
}

#[test]
fn the_default_hasher_differs_only_between_builds_and_a_random_state_every_time() {
    let hash = || BuildHasherDefault::<DefaultHasher>::default().hash_one(("key", 1));
    let standard = BuildHasherDefault::<std::hash::DefaultHasher>::default().hash_one(("key", 1));
    assert_eq!([in_process(1, hash), in_process(2, hash)], [standard; 2]);
    let of_builds = [(); 2].map(|()| {
        let mut build = Hashing::of_another_build();
        let _entered = build.enter();
        hash()
    });
    assert_ne!(of_builds[0], of_builds[1]);
    let twice = || [(); 2].map(|()| RandomState::new().hash_one("key"));
    let [first, second] = in_process(1, twice);
    assert!(first != second && in_process(1, twice) == [first, second]);
}

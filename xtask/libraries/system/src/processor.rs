//! Keeps processes on one processor. An order and its answer are ten times faster when a judge and its worker share one.

/// Runs `work` on one of the processors that this thread may use, and so do the processes that it starts. Numbers wrap
/// around. If the system refuses, everything is slower but still correct.
#[cfg(target_os = "linux")]
pub fn on_core<T>(number: usize, work: impl FnOnce() -> T) -> T {
    use rustix::thread::{CpuSet, sched_getaffinity, sched_setaffinity};
    let Ok(allowed) = sched_getaffinity(None) else { return work() };
    let cores = (0..CpuSet::MAX_CPU).filter(|core| allowed.is_set(*core));
    let mut only = CpuSet::new();
    cores.cycle().nth(number).into_iter().for_each(|core| only.set(core));
    let _ = sched_setaffinity(None, &only);
    let result = work();
    let _ = sched_setaffinity(None, &allowed);
    result
}

/// Runs `work`. On other systems a process can't choose its processor.
#[cfg(not(target_os = "linux"))]
pub fn on_core<T>(_number: usize, work: impl FnOnce() -> T) -> T {
    work()
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use super::*;

    #[test]
    fn only_the_work_is_kept_on_one_processor() {
        let count = || rustix::thread::sched_getaffinity(None).unwrap().count();
        let before = count();
        assert_eq!((on_core(1_000, count), count()), (1, before));
    }
}

//! Members of a group about whom the instructor has decided something of their own.
//!
//! Such a member becomes a submission of its own in the report. So every format shows their mark and its reasons, and
//! the page that the others get does not say why somebody has an extension.

use std::collections::BTreeMap;

use crate::model::{ClassReport, Graded};
use crate::overrides::Overrides;
use crate::roster::Member;

/// Takes these members out of their groups. Returns the overrides, with those of a group repeated for its members.
pub(super) fn separate(report: &mut ClassReport, overrides: &Overrides) -> Overrides {
    let mut all = overrides.clone();
    for (name, Member { group, student }) in &overrides.members {
        let Some(index) = report.index_of(group) else { continue };
        let mut own = Graded { name: name.clone(), ..report.submissions[index].clone() };
        own.origin.iter_mut().for_each(|origin| origin.students = vec![student.clone()]);
        report.submissions[index].origin.iter_mut().for_each(|origin| origin.students.retain(|one| one != student));
        report.submissions.insert(report.submissions.partition_point(|graded| graded.name < *name), own);
        inherit(&mut all.marks, group, name);
        inherit(&mut all.extra_credit, group, name);
        if let Some(timing) = overrides.timing.get(group) {
            all.timing.entry(name.clone()).or_insert_with(|| timing.clone());
        }
    }
    report.submissions.retain(|graded| graded.origin.as_ref().is_none_or(|origin| !origin.students.is_empty()));
    for graded in &mut report.submissions {
        let Some(origin) = &graded.origin else { continue };
        if overrides.members.values().any(|member| member.group == graded.name) {
            let names: Vec<&str> = origin.students.iter().map(|student| student.name.as_str()).collect();
            graded.notes.push(format!("Of the group, this mark counts for {}.", names.join(", ")));
        }
    }
    all
}

/// Gives a member the group's entry for each exercise for which they have none.
fn inherit<T: Clone>(entries: &mut BTreeMap<(String, String), T>, group: &str, member: &str) {
    for ((_, exercise), value) in entries.clone().into_iter().filter(|((name, _), _)| name == group) {
        entries.entry((member.to_owned(), exercise)).or_insert(value);
    }
}

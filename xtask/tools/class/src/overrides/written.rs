//! `overrides.toml` as it is written, and the validation of its entries.

use intake::{excerpt, plain_spaces};
use serde::Deserialize;
use system::Failure;
use toml::{Spanned, Value};

use crate::assignment::file::TomlFile;
use crate::assignment::late::{LateRule, Time};
use crate::assignment::number::Number;
use crate::assignment::{Plan, PlannedExercise};
use crate::model::{ExtraCredit, Override, hundredths, label, sum};
use crate::plain;
use crate::roster::{Named, Roster};
use crate::submissions::short_list;

/// The table `[class]`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ClassDecisions {
    /// Whether work counts that was uploaded to Moodle, but never submitted.
    pub drafts_count: Option<bool>,
    /// Whether scores replace the grades that were given in Moodle.
    pub replace_grades: Option<bool>,
    /// Whether this file has every extension that was given on a platform whose export shows none.
    #[serde(default)]
    pub extensions_are_listed: bool,
}

/// What was decided about how late a submission is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Timing {
    /// The submission has this deadline.
    Extension(Time),
    /// The submission is late by this many days, whatever the platform says. 0 is on time.
    DaysLate(u32),
}

/// The file as it is written.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Written {
    #[serde(default, rename = "override")]
    pub overrides: Vec<WrittenOverride>,
    #[serde(default, rename = "extension")]
    pub extensions: Vec<WrittenExtension>,
    #[serde(default)]
    pub late: Vec<WrittenLate>,
    #[serde(default, rename = "decision")]
    pub decisions: Vec<WrittenDecision>,
    pub class: Option<Spanned<ClassDecisions>>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct WrittenDecision {
    pub student: Spanned<String>,
    pub counts: Option<bool>,
    pub replace_grade: Option<bool>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct WrittenOverride {
    pub student: Spanned<String>,
    pub exercise: Spanned<String>,
    pub points: Option<Spanned<Number<f64>>>,
    pub extra_credit: Option<Spanned<Number<f64>>>,
    pub reason: Spanned<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct WrittenExtension {
    pub student: Spanned<String>,
    pub until: Spanned<Value>,
    pub reason: Spanned<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct WrittenLate {
    pub student: Spanned<String>,
    pub days: Number<u32>,
    pub reason: Spanned<String>,
}

/// Validates the written file and turns it into overrides.
pub(super) struct Reader<'a> {
    pub file: TomlFile<'a>,
    pub class: &'a Roster,
    pub plan: &'a Plan,
}

impl Reader<'_> {
    /// Whom that name stands for. None if only the whole class can tell.
    pub fn student(&self, written: &Spanned<String>) -> Result<Option<Named>, Failure> {
        let name = &*excerpt(written.as_ref());
        match &self.class.find(written.as_ref())[..] {
            [] if self.class.may_lack_members() => return Ok(None),
            [] => {}
            [one] => return Ok(Some(one.clone())),
            several => {
                let names = short_list(several.iter().map(|one| format!("`{}`", plain::line(&one.name))));
                let what = format!("`{}` can be several students.\n\nWrite one of these: {names}.", plain::line(name));
                return Err(self.file.error_at(written.span(), &what));
            }
        }
        let advice = match nearest(name, self.class.names()) {
            Some(known) => format!("Did you mean `{}`?", plain::line(known)),
            None => {
                "Write the name as the reports have it. If this file is about another class, give this run a folder of \
                     its own with --out DIR."
                    .to_owned()
            }
        };
        Err(self
            .file
            .error_at(written.span(), &format!("no submission is called `{}`.\n\n{advice}", plain::line(name))))
    }

    pub fn decisions(&self, entry: &WrittenOverride) -> Result<(Option<Override>, Option<ExtraCredit>), Failure> {
        let set = self.exercise(&entry.exercise)?;
        let points = entry.points.as_ref().map(|points| self.points(points, set)).transpose()?;
        let extra = entry.extra_credit.as_ref().map(|points| self.extra_credit(points)).transpose()?;
        if points.or(extra).is_none() {
            let what = "this override changes nothing.\n\nGive it `points`, `extra_credit`, or both.";
            return Err(self.file.error_at(entry.student.span(), what));
        }
        let reason = self.reason(&entry.reason)?;
        let given = points.map(|points| Override { points, reason: reason.clone() });
        Ok((given, extra.map(|points| ExtraCredit { points, reason })))
    }

    pub fn exercise(&self, written: &Spanned<String>) -> Result<&PlannedExercise, Failure> {
        let typed = plain_spaces(written.as_ref());
        let id = &*excerpt(typed.trim());
        let ids = || self.plan.exercises.iter().map(|set| set.id.as_str());
        self.plan.exercises.iter().find(|set| set.id == id).ok_or_else(|| {
            let advice = match nearest(id, ids()) {
                Some(known) => format!("Did you mean `{known}`?"),
                None => format!("Its exercises are: {}.", ids().collect::<Vec<_>>().join(", ")),
            };
            let what = format!("the assignment has no exercise `{}`.\n\n{advice}", plain::line(id));
            self.file.error_at(written.span(), &what)
        })
    }

    fn points(&self, written: &Spanned<Number<f64>>, set: &PlannedExercise) -> Result<f64, Failure> {
        let id = &set.id;
        let points = written.as_ref().0;
        if points.is_nan() || points < 0.0 || hundredths(points) > hundredths(set.points) {
            let most = plain::points(set.points);
            let part = label(id, set.up_to.as_ref());
            let comma = if set.up_to.is_some() { "," } else { "" };
            let what = format!(
                "{part}{comma} can't earn {points} points.\n\nWrite the total that it earns: a number from 0 to {most}. \
                 To give more, add a line such as `extra_credit = 2`."
            );
            return Err(self.file.error_at(written.span(), &what));
        }
        Ok(sum([points].into_iter()))
    }

    fn extra_credit(&self, written: &Spanned<Number<f64>>) -> Result<f64, Failure> {
        let points = written.as_ref().0;
        let most = sum(self.plan.exercises.iter().map(|set| set.points));
        if !(1..=hundredths(most)).contains(&hundredths(points)) {
            let what = format!(
                "extra credit can't be {points} points.\n\nWrite the points to add: from 0.01 to {}, which the whole \
                 assignment is worth.",
                plain::points(most)
            );
            return Err(self.file.error_at(written.span(), &what));
        }
        Ok(sum([points].into_iter()))
    }

    pub fn extension(&self, until: &Spanned<Value>) -> Result<Timing, Failure> {
        let zone = self.plan.late.as_ref().and_then(LateRule::zone);
        let time = self.file.deadline(until, zone.as_ref())?.time;
        match self.plan.late.as_ref().and_then(LateRule::due) {
            Some(due) if time < due => {
                let what = format!("this extension ends before the deadline, {due}.\n\nWrite a later time.");
                Err(self.file.error_at(until.span(), &what))
            }
            _ => Ok(Timing::Extension(time)),
        }
    }

    pub fn reason(&self, written: &Spanned<String>) -> Result<String, Failure> {
        match written.as_ref().trim() {
            "" => {
                Err(self.file.error_at(written.span(), "the reason is empty.\n\nWrite one. The student will read it."))
            }
            reason => Ok(reason.to_owned()),
        }
    }
}

/// The name that `typed` may be a typo for, or a part of.
fn nearest<'k>(typed: &str, known: impl Iterator<Item = &'k str>) -> Option<&'k str> {
    const ALIKE: f64 = 0.8;
    let typed = typed.to_lowercase();
    let likeness = |known: &str| {
        let known = known.to_lowercase();
        let is_part = typed.len() >= 3 && known.contains(&typed);
        // The Jaro-Winkler distance is large for short names with two letters swapped.
        let is_slip = strsim::damerau_levenshtein(&typed, &known) == 1;
        strsim::jaro_winkler(&typed, &known).max(if is_part || is_slip { ALIKE } else { 0.0 })
    };
    let alike = known.map(|known| (likeness(known), known)).filter(|(likeness, _)| *likeness >= ALIKE);
    alike.max_by(|one, other| one.0.total_cmp(&other.0)).map(|(_, known)| known)
}

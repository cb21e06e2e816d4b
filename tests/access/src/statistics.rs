//! Counts of what the simulator has done, and the audit events that it has yet to produce.

use std::collections::BTreeSet;
use std::fmt;

use woad_identity::restore::event_names;

use crate::operations;

/// The audit events that the simulator does not produce, with the reason.
const EXEMPT_EVENTS: &[(&[&str], &str)] = &[
    (
        &[
            "backup.drill",
            "cluster.restore",
            "cluster.scrub",
            "message.test",
            "realm.purge",
            "realm.purged",
            "realm.restore_begin",
            "realm.restore_cancel",
            "restore.acknowledge",
            "settings.note_mark",
            "settings.roll_back",
            "settings.update",
        ],
        "it belongs to the cluster's audit log, not to a realm's",
    ),
    (&["refused"], "the HTTP layer counts rejected requests"),
    (
        &["federation_key.add", "federation_key.promote", "federation_key.retire"],
        "no session or token depends on these keys",
    ),
    (&["idm.ambiguous"], "it needs a signed response from a SAML identity provider"),
];

/// The totals of one or more sequences.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Statistics {
    /// The number of sequences.
    pub sequences: usize,
    /// The number of steps.
    pub steps: usize,
    /// The steps whose operation wrote to the store or advanced the clock. The actor's sign-in does not count.
    pub changing_steps: usize,
    /// The steps that were denied for lack of a permission.
    pub denied_steps: usize,
    pub(crate) events: BTreeSet<String>,
    pub(crate) completed_operations: BTreeSet<&'static str>,
}

impl Statistics {
    /// Adds the totals of other sequences.
    pub fn merge(&mut self, other: Self) {
        self.sequences += other.sequences;
        self.steps += other.steps;
        self.changing_steps += other.changing_steps;
        self.denied_steps += other.denied_steps;
        self.events.extend(other.events);
        self.completed_operations.extend(other.completed_operations);
    }

    /// Describes the audit events that no step produced, the operations that never succeeded, and outdated exemptions.
    #[must_use]
    pub fn list_gaps(&self) -> Vec<String> {
        let exemptions =
            || EXEMPT_EVENTS.iter().flat_map(|(names, reason)| names.iter().map(move |name| (*name, reason)));
        let missing = event_names()
            .filter(|name| !self.events.contains(*name) && exemptions().all(|(exempt, _)| exempt != *name))
            .map(|name| format!("no step produced the audit event {name}"));
        let outdated = exemptions()
            .filter(|(name, _)| self.events.contains(*name) || event_names().all(|known| known != *name))
            .map(|(name, reason)| format!("{name} no longer needs its exemption ({reason})"));
        let unused = operations::all()
            .filter(|operation| !self.completed_operations.contains(operation.template))
            .map(|operation| format!("`{}` never succeeded", operation.template));
        missing.chain(outdated).chain(unused).collect()
    }
}

impl fmt::Display for Statistics {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let percent = |count: usize| 100 * count / self.steps.max(1);
        write!(f, "{} sequences, {} steps: ", self.sequences, self.steps)?;
        write!(
            f,
            "{}% changed the state, {}% were denied; ",
            percent(self.changing_steps),
            percent(self.denied_steps)
        )?;
        write!(f, "{} kinds of audit event", self.events.len())
    }
}

//! What became of a step, told at the top of the page that follows it, until the person goes on. Where a step can be undone, the
//! button for it stands beside the words.
//!
//! It travels in the address, as our own words to this very person: nobody can have another read something, or press a button,
//! by a link.

use std::time::Duration;

use raft_store_core::{Abort, Read};
use serde::{Deserialize, Serialize};
use woad_identity::continuation::{self, Kind};
use woad_identity::{RealmId, UserId};

/// How long it can be read, and undone.
const KEPT: Duration = Duration::from_secs(3600);
/// Lines that fit into an address.
const LINES: usize = 20;

/// See the module's documentation.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outcome {
    /// A line each.
    pub words: Vec<String>,
    /// Whether all that was asked for was done.
    pub good: bool,
    /// The way back.
    pub undo: Option<Undo>,
}

/// A form that takes a step back.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Undo {
    /// Where it is sent to.
    pub action: String,
    /// Its fields, but for the CSRF proof.
    pub fields: Vec<(String, String)>,
}

impl Outcome {
    /// That all went well.
    #[must_use]
    pub fn good(words: impl Into<String>) -> Self {
        Self { words: vec![words.into()], good: true, undo: None }
    }

    /// That something did not.
    #[must_use]
    pub fn bad(words: impl Into<String>) -> Self {
        Self { words: vec![words.into()], good: false, undo: None }
    }

    /// With a button that takes it back by sending these fields.
    #[must_use]
    pub fn with_undo(mut self, action: impl Into<String>, fields: &[(&str, &str)]) -> Self {
        let fields = fields.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
        self.undo = Some(Undo { action: action.into(), fields });
        self
    }

    /// As a parameter of an address, for this person alone.
    pub(crate) fn write(&self, read: &impl Read, realm: &RealmId, person: UserId) -> Result<String, Abort> {
        let mut all = self.clone();
        let more = all.words.len().saturating_sub(LINES);
        if more > 0 {
            all.words.truncate(LINES);
            all.words.push(format!("… +{more}"));
        }
        let told = serde_json::to_vec(&(person.to_string(), all)).unwrap_or_default();
        continuation::write(read, realm, Kind::Outcome, &told)
    }

    /// What [`write`](Self::write) wrote for this person; `None`: nothing of late.
    pub(crate) fn open(read: &impl Read, realm: &RealmId, person: UserId, text: &str) -> Result<Option<Self>, Abort> {
        let opened = continuation::open(read, realm, Kind::Outcome, text, KEPT)?;
        let told = opened.and_then(|opened| serde_json::from_slice::<(String, Self)>(&opened.payload).ok());
        Ok(told.filter(|(to, _)| *to == person.to_string()).map(|(_, outcome)| outcome))
    }
}

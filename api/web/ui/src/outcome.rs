//! Flash messages: the result of an action, shown at the top of the next page until the user navigates away. If the
//! action can be undone, an undo button appears beside the message.
//!
//! The message travels in the URL, authenticated by Woad and bound to one user, so a crafted link cannot make another
//! user read a message or press a button.

use std::time::Duration;

use raft_store_core::{Abort, Read};
use serde::{Deserialize, Serialize};
use woad_identity::continuation::{self, Kind};
use woad_identity::{RealmId, UserId};

/// How long the message can be shown and the action undone.
const KEPT: Duration = Duration::from_secs(3600);
/// The maximum number of lines that fit into a URL.
const LINES: usize = 20;

/// The result of an action, shown at the top of the next page.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outcome {
    /// The lines of the message.
    pub words: Vec<String>,
    /// Whether everything that was requested succeeded.
    pub good: bool,
    /// The form that undoes the action, if there is one.
    pub undo: Option<Undo>,
}

/// A form that undoes an action.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Undo {
    /// The URL that the form is submitted to.
    pub action: String,
    /// The form's fields, except the CSRF token.
    pub fields: Vec<(String, String)>,
}

impl Outcome {
    /// Creates a success message.
    #[must_use]
    pub fn good(words: impl Into<String>) -> Self {
        Self { words: vec![words.into()], good: true, undo: None }
    }

    /// Creates a failure message.
    #[must_use]
    pub fn bad(words: impl Into<String>) -> Self {
        Self { words: vec![words.into()], good: false, undo: None }
    }

    /// Adds an undo button that submits these fields.
    #[must_use]
    pub fn with_undo(mut self, action: impl Into<String>, fields: &[(&str, &str)]) -> Self {
        let fields = fields.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
        self.undo = Some(Undo { action: action.into(), fields });
        self
    }

    /// Encodes the message as a URL parameter that is valid only for this user.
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

    /// Decodes what [`write`](Self::write) produced for this user. Returns `None` if it is invalid, has expired, or is
    /// for another user.
    pub(crate) fn open(read: &impl Read, realm: &RealmId, person: UserId, text: &str) -> Result<Option<Self>, Abort> {
        let opened = continuation::open(read, realm, Kind::Outcome, text, KEPT)?;
        let told = opened.and_then(|opened| serde_json::from_slice::<(String, Self)>(&opened.payload).ok());
        Ok(told.filter(|(to, _)| *to == person.to_string()).map(|(_, outcome)| outcome))
    }
}

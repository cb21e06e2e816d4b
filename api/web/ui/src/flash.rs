//! Flash messages: the result of an action, shown at the top of the next page until the user navigates away. If the
//! action can be undone, an undo button appears beside the message.
//!
//! The message travels in the URL, authenticated by Woad and bound to one user, so a crafted link cannot make another
//! user read a message or press a button.

use std::time::Duration;

use raft_store_core::{AbortError, Read};
use serde::{Deserialize, Serialize};
use woad_identity::authentication::continuation::{self, ContinuationKind};
use woad_identity::{RealmId, UserId};

/// How long the message can be shown and the action undone.
const LIFETIME: Duration = Duration::from_secs(3600);
/// The maximum number of lines that fit into a URL.
const MAX_LINES: usize = 20;

/// The result of an action, shown at the top of the next page.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FlashMessage {
    /// The lines of the message.
    #[serde(rename = "words")]
    pub text: Vec<String>,
    /// Whether everything that was requested succeeded.
    #[serde(rename = "good")]
    pub success: bool,
    /// The form that undoes the action, if there is one.
    pub undo: Option<UndoForm>,
}

/// A form that undoes an action.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UndoForm {
    /// The URL that the form is submitted to.
    pub action: String,
    /// The form's fields, except the CSRF token.
    pub fields: Vec<(String, String)>,
}

impl FlashMessage {
    /// Creates a success message.
    #[must_use]
    pub fn success(message: impl Into<String>) -> Self {
        Self { text: vec![message.into()], success: true, undo: None }
    }

    /// Creates a failure message.
    #[must_use]
    pub fn failure(message: impl Into<String>) -> Self {
        Self { text: vec![message.into()], success: false, undo: None }
    }

    /// Adds an undo button that submits these fields.
    #[must_use]
    pub fn with_undo(mut self, action: impl Into<String>, fields: &[(&str, &str)]) -> Self {
        let fields = fields.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
        self.undo = Some(UndoForm { action: action.into(), fields });
        self
    }

    /// Encodes the message as a URL parameter that is valid only for this user.
    pub(crate) fn encode(&self, read: &dyn Read, realm: &RealmId, user_id: UserId) -> Result<String, AbortError> {
        let mut truncated = self.clone();
        let omitted = truncated.text.len().saturating_sub(MAX_LINES);
        if omitted > 0 {
            truncated.text.truncate(MAX_LINES);
            truncated.text.push(format!("… +{omitted}"));
        }
        let payload = serde_json::to_vec(&(user_id.to_string(), truncated)).unwrap_or_default();
        continuation::sign(read, realm, ContinuationKind::ActionOutcome, &payload)
    }

    /// Decodes what [`encode`](Self::encode) produced for this user. Returns `None` if it is invalid, has expired, or
    /// is for another user.
    pub(crate) fn decode(
        read: &dyn Read,
        realm: &RealmId,
        user_id: UserId,
        text: &str,
    ) -> Result<Option<Self>, AbortError> {
        let verified = continuation::verify(read, realm, ContinuationKind::ActionOutcome, text, LIFETIME)?;
        let payload = verified.and_then(|verified| serde_json::from_slice::<(String, Self)>(&verified.payload).ok());
        Ok(payload.filter(|(recipient, _)| *recipient == user_id.to_string()).map(|(_, flash_message)| flash_message))
    }
}

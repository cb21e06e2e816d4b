//! Names of application roles.

use std::fmt;

use raft_store_core::{AbortError, Key, KeyReader, KeyWriter};
use unicode_normalization::UnicodeNormalization as _;

use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::ClientId;
use crate::text;

/// The maximum number of characters in a role's name, excluding the client ID.
const MAX_NAME_CHARS: usize = 128;

/// The name of an application role: a client ID and a name, such as `wiki/editor`. A name without a client ID is a
/// realm role, which bundles roles of several applications.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RoleName {
    client_id: String,
    name: String,
}

/// The error for text that is not a valid role name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "a role must be CLIENT/NAME, such as wiki/editor, or NAME for a realm role; NAME must have 1 to {MAX_NAME_CHARS} \
     characters"
)]
pub struct InvalidRoleNameError;

impl ClassifiedError for InvalidRoleNameError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        (ErrorClass::Invalid, "invalid-role")
    }
}

impl RoleName {
    /// Parses a role name. The name is the part after the last slash, because a client ID may contain slashes.
    ///
    /// # Errors
    /// See [`InvalidRoleNameError`].
    pub fn parse(text: &str) -> Result<Self, InvalidRoleNameError> {
        let text = text::trim(text);
        let (client_id, name) = match text.rsplit_once('/') {
            Some((application, name)) => {
                (ClientId::parse(application).map_err(|_| InvalidRoleNameError)?.to_string(), name)
            }
            None => (String::new(), text),
        };
        let name: String = text::trim(name).nfc().collect();
        text::validate(&name, 1, MAX_NAME_CHARS).map_err(|_| InvalidRoleNameError)?;
        Ok(Self { client_id, name })
    }

    /// Builds the name of a role that is stored under `name` in a [`RoleCatalogue`](super::RoleCatalogue).
    #[must_use]
    pub fn from_stored(application: &str, name: &str) -> Self {
        Self { client_id: application.to_owned(), name: name.to_owned() }
    }

    /// Returns the client ID, which is empty for a realm role.
    #[must_use]
    pub fn application(&self) -> &str {
        &self.client_id
    }

    /// Returns the role's name within its application.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }
}

impl fmt::Display for RoleName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.client_id.is_empty() { f.write_str(&self.name) } else { write!(f, "{}/{}", self.client_id, self.name) }
    }
}

impl Key for RoleName {
    fn write(&self, to: &mut KeyWriter) {
        self.client_id.write(to);
        self.name.write(to);
    }

    fn read(from: &mut KeyReader<'_>) -> Result<Self, AbortError> {
        Ok(Self { client_id: String::read(from)?, name: String::read(from)? })
    }
}

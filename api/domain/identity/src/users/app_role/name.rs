//! What a role of an application is called.

use std::fmt;

use raft_store_core::{Abort, Key, KeyReader, KeyWriter};
use unicode_normalization::UnicodeNormalization as _;

use crate::domain_error::{Class, Refusal};
use crate::ids::ClientId;
use crate::text;

/// Characters of a name, without the application.
const MAX_NAME: usize = 128;

/// `wiki/editor`: a client's id and a name. A name alone is a role of the realm, which bundles those of several applications.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RoleName {
    application: String,
    name: String,
}

/// Text that names no role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "a role is called CLIENT/NAME, as wiki/editor, or NAME if it is the realm's; a name has 1 to {MAX_NAME} characters"
)]
pub struct InvalidRoleName;

impl Refusal for InvalidRoleName {
    fn kind(&self) -> (Class, &'static str) {
        (Class::Invalid, "invalid-role")
    }
}

impl RoleName {
    /// Reads one. The name is what follows the last slash: a client's id may have others.
    ///
    /// # Errors
    /// See [`InvalidRoleName`].
    pub fn parse(text: &str) -> Result<Self, InvalidRoleName> {
        let text = text::trimmed(text);
        let (application, name) = match text.rsplit_once('/') {
            Some((application, name)) => (ClientId::parse(application).map_err(|_| InvalidRoleName)?.to_string(), name),
            None => (String::new(), text),
        };
        let name: String = text::trimmed(name).nfc().collect();
        text::check(&name, 1, MAX_NAME).map_err(|_| InvalidRoleName)?;
        Ok(Self { application, name })
    }

    /// The role that stands under this name in a [`Catalogue`](super::Catalogue).
    #[must_use]
    pub fn stored(application: &str, name: &str) -> Self {
        Self { application: application.to_owned(), name: name.to_owned() }
    }

    /// The client's id; empty: it is a role of the realm.
    #[must_use]
    pub fn application(&self) -> &str {
        &self.application
    }

    /// What the application calls it.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }
}

impl fmt::Display for RoleName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.application.is_empty() {
            f.write_str(&self.name)
        } else {
            write!(f, "{}/{}", self.application, self.name)
        }
    }
}

impl Key for RoleName {
    fn write(&self, to: &mut KeyWriter) {
        self.application.write(to);
        self.name.write(to);
    }

    fn read(from: &mut KeyReader<'_>) -> Result<Self, Abort> {
        Ok(Self { application: String::read(from)?, name: String::read(from)? })
    }
}

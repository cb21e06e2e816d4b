//! A role that is either administrative or an application role.

use std::fmt;

use raft_store_core::{AbortError, Key, KeyReader, KeyWriter};

use super::kind::Role;
use crate::users::app_role::RoleName;

/// A role of either kind.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum AnyRole {
    /// A role in Woad itself.
    Administrative(Role),
    /// An application role.
    Application(RoleName),
}

impl fmt::Display for AnyRole {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Administrative(role) => role.fmt(f),
            Self::Application(role) => role.fmt(f),
        }
    }
}

impl Key for AnyRole {
    fn write(&self, to: &mut KeyWriter) {
        match self {
            Self::Administrative(role) => (1_u8, *role).write(to),
            Self::Application(role) => (2_u8, role.clone()).write(to),
        }
    }

    fn read(from: &mut KeyReader<'_>) -> Result<Self, AbortError> {
        match u8::read(from)? {
            1 => Role::read(from).map(Self::Administrative),
            2 => RoleName::read(from).map(Self::Application),
            _ => Err(AbortError::corrupt("role kind")),
        }
    }
}

//! The one mapping between groups and FQANs.
//!
//! | group | FQAN |
//! |---|---|
//! | `vo/a/b` | `/vo/a/b` |
//! | `vo/a/pilot` with the label for roles | `/vo/a/Role=pilot` |
//!
//! Everything else has none: groups of other VOs, and names that sites would misread.

use std::fmt;

use super::record::Vo;
use crate::group::GroupOf;
use crate::ids::VoName;
use crate::user::Label;

/// Longest FQAN without `/Capability=NULL`: VOMS's database column, which sites' programs still expect.
const MAX_FQAN: usize = 255;
/// The role of those who have none.
const NULL: &str = "NULL";
const ROLE: &str = "/Role=";
const NO_ROLE: &str = "/Role=NULL";
const NO_CAPABILITY: &str = "/Capability=NULL";

/// A group, or a role in a group, as VOMS names it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Fqan {
    /// `/vo/a`; empty: any group of the VO.
    group: String,
    role: Option<String>,
}

/// Text that is no FQAN.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not an FQAN, such as /vo/group or /vo/group/Role=name")]
pub struct InvalidFqan;

/// When a group's members are told to have its FQAN.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// Always.
    Compulsory,
    /// When they ask for it.
    Optional,
    /// When they ask for it; it is a role.
    Role,
}

/// Why a group has no FQAN.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoFqan {
    /// It is not below the top group with the VO's name.
    #[error("it is outside the VO")]
    Outside,
    /// It, or a group above it, has a name that can't stand in an FQAN. A group called `Role=pilot` would look like a role.
    #[error("a name in an FQAN has only letters without accents, digits, \"_\", \".\" and \"-\"")]
    Character,
    /// It would have more than 255 characters.
    #[error("the FQAN would have more than {MAX_FQAN} characters")]
    TooLong,
    /// The VO's root group has the label for roles.
    #[error("the VO's own group can't be a role")]
    RootRole,
    /// A role called `NULL`, which means "no role".
    #[error("\"NULL\" means \"no role\"")]
    NullRole,
}

impl Fqan {
    /// Reads an FQAN in the long or the short form, and `/vo/group:role`, as clients write it when they name an order.
    /// `/Role=name` alone is that role in any group.
    ///
    /// # Errors
    /// When it is none.
    pub fn parse(text: &str) -> Result<Self, InvalidFqan> {
        let text = text.strip_suffix(NO_CAPABILITY).unwrap_or(text);
        let text = text.strip_suffix(NO_ROLE).unwrap_or(text);
        let (group, role) = match text.split_once(ROLE).or_else(|| text.split_once(':')) {
            Some((group, role)) => (group, Some(role).filter(|role| *role != NULL)),
            None => (text, None),
        };
        let is_path = group.strip_prefix('/').is_some_and(|path| path.split('/').all(is_word));
        let is_anywhere = group.is_empty() && role.is_some();
        if text.len() > MAX_FQAN || !(is_path || is_anywhere) || !role.is_none_or(is_word) {
            return Err(InvalidFqan);
        }
        Ok(Self { group: group.to_owned(), role: role.map(str::to_owned) })
    }

    /// The FQAN of a group, and when its members get it.
    pub(super) fn of(name: &VoName, vo: &Vo, group: &GroupOf) -> Result<(Self, Kind), NoFqan> {
        Self::of_group(name, vo, &group.full_name, &group.labels)
    }

    /// As [`Self::of`], for a group with this full name and these labels.
    pub(super) fn of_group(name: &VoName, vo: &Vo, full_name: &str, labels: &[Label]) -> Result<(Self, Kind), NoFqan> {
        let has = |wanted: &str| labels.iter().any(|label| label.prefix.is_empty() && label.name == wanted);
        let below = full_name.strip_prefix(name.as_str()).ok_or(NoFqan::Outside)?;
        if !below.is_empty() && !below.starts_with('/') {
            return Err(NoFqan::Outside);
        }
        if !full_name.split('/').all(is_word) {
            return Err(NoFqan::Character);
        }
        let (fqan, kind) = if has(&vo.role_label) {
            let (above, role) = full_name.rsplit_once('/').ok_or(NoFqan::RootRole)?;
            if role == NULL {
                return Err(NoFqan::NullRole);
            }
            (Self { group: format!("/{above}"), role: Some(role.to_owned()) }, Kind::Role)
        } else {
            let kind = if has(&vo.optional_label) { Kind::Optional } else { Kind::Compulsory };
            (Self { group: format!("/{full_name}"), role: None }, kind)
        };
        let length = fqan.group.len() + fqan.role.as_ref().map_or(0, |role| ROLE.len() + role.len());
        if length > MAX_FQAN { Err(NoFqan::TooLong) } else { Ok((fqan, kind)) }
    }

    /// Whether it is of this VO.
    pub(super) fn is_within(&self, vo: &VoName) -> bool {
        self.group.strip_prefix('/').is_some_and(|path| path.split('/').next() == Some(vo.as_str()))
    }

    /// Whether `asked` names this one.
    pub(super) fn answers(&self, asked: &Self) -> bool {
        self.role == asked.role && (asked.group.is_empty() || self.group == asked.group)
    }

    /// As certificates of the VO spell it.
    #[must_use]
    pub fn spelled(&self, short: bool) -> String {
        match (short, &self.role) {
            (true, _) => self.to_string(),
            (false, Some(_)) => format!("{self}{NO_CAPABILITY}"),
            (false, None) => format!("{self}{NO_ROLE}{NO_CAPABILITY}"),
        }
    }

    /// The full name that a group with this FQAN has, `vo/a` or, for a role, `vo/a/pilot`; `None`: it may be in any group.
    pub(super) fn full_name(&self) -> Option<String> {
        let group = self.group.strip_prefix('/')?;
        Some(self.role.as_ref().map_or_else(|| group.to_owned(), |role| format!("{group}/{role}")))
    }
}

impl fmt::Display for Fqan {
    /// The short form.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.group)?;
        self.role.as_ref().map_or(Ok(()), |role| write!(f, "{ROLE}{role}"))
    }
}

fn is_word(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'.' | b'-'))
}

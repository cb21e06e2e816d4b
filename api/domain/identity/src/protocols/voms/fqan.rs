//! The only mapping between groups and FQANs.
//!
//! | group | FQAN |
//! |---|---|
//! | `vo/a/b` | `/vo/a/b` |
//! | `vo/a/pilot` with the role label | `/vo/a/Role=pilot` |
//!
//! No other group has an FQAN: neither groups of other VOs, nor groups with names that sites would misread.

use std::fmt;

use super::record::Vo;
use crate::ids::VoName;
use crate::users::group::EffectiveGroup;
use crate::users::user::Label;

/// The maximum length of an FQAN without `/Capability=NULL`. This is the size of VOMS's database column, which site
/// software still expects.
const MAX_FQAN_LEN: usize = 255;
/// The role name that means "no role".
const NULL: &str = "NULL";
const ROLE: &str = "/Role=";
const NO_ROLE: &str = "/Role=NULL";
const NO_CAPABILITY: &str = "/Capability=NULL";

/// A group, or a role in a group, as VOMS names it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Fqan {
    /// The group path, such as `/vo/a`. An empty path means any group of the VO.
    group: String,
    role: Option<String>,
}

/// The error for text that is not an FQAN.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not an FQAN, such as /vo/group or /vo/group/Role=name")]
pub struct InvalidFqanError;

/// The kind of an FQAN, which decides when a group's members get it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FqanKind {
    /// A group that is always included.
    Compulsory,
    /// A group that is included only on request.
    Optional,
    /// A role, which is included only on request.
    Role,
}

/// The reason why a group has no FQAN.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoFqanReason {
    /// The group is not under the top-level group that has the VO's name.
    #[error("the group is outside the VO")]
    OutsideVo,
    /// The name of the group or of an ancestor is not allowed in an FQAN. For example, a group called `Role=pilot`
    /// would look like a role.
    #[error("a name in an FQAN may contain only unaccented letters, digits, \"_\", \".\" and \"-\"")]
    InvalidCharacter,
    /// The FQAN would have more than 255 characters.
    #[error("the FQAN would have more than {MAX_FQAN_LEN} characters")]
    TooLong,
    /// The VO's root group has the role label.
    #[error("the VO's root group cannot be a role")]
    RootRole,
    /// The group is a role called `NULL`, which means "no role".
    #[error("\"NULL\" means \"no role\"")]
    NullRole,
}

impl Fqan {
    /// Parses an FQAN in the long or short form, or as `/vo/group:role`, which clients use when they specify an order.
    /// `/Role=name` without a group means that role in any group.
    ///
    /// # Errors
    /// When the text is not an FQAN.
    pub fn parse(text: &str) -> Result<Self, InvalidFqanError> {
        let text = text.strip_suffix(NO_CAPABILITY).unwrap_or(text);
        let text = text.strip_suffix(NO_ROLE).unwrap_or(text);
        let (group, role) = match text.split_once(ROLE).or_else(|| text.split_once(':')) {
            Some((group, role)) => (group, Some(role).filter(|role| *role != NULL)),
            None => (text, None),
        };
        let is_path = group.strip_prefix('/').is_some_and(|path| path.split('/').all(is_valid_component));
        let is_anywhere = group.is_empty() && role.is_some();
        if text.len() > MAX_FQAN_LEN || !(is_path || is_anywhere) || !role.is_none_or(is_valid_component) {
            return Err(InvalidFqanError);
        }
        Ok(Self { group: group.to_owned(), role: role.map(str::to_owned) })
    }

    /// Returns the FQAN of a group, and its kind.
    pub(super) fn from_group(name: &VoName, vo: &Vo, group: &EffectiveGroup) -> Result<(Self, FqanKind), NoFqanReason> {
        Self::from_full_name(name, vo, &group.full_name, &group.labels)
    }

    /// Works like [`Self::from_group`], for a group with this full name and these labels.
    pub(super) fn from_full_name(
        name: &VoName,
        vo: &Vo,
        full_name: &str,
        labels: &[Label],
    ) -> Result<(Self, FqanKind), NoFqanReason> {
        let has_label =
            |label_name: &str| labels.iter().any(|label| label.prefix.is_empty() && label.name == label_name);
        let subpath = full_name.strip_prefix(name.as_str()).ok_or(NoFqanReason::OutsideVo)?;
        if !subpath.is_empty() && !subpath.starts_with('/') {
            return Err(NoFqanReason::OutsideVo);
        }
        if !full_name.split('/').all(is_valid_component) {
            return Err(NoFqanReason::InvalidCharacter);
        }
        let (fqan, kind) = if has_label(&vo.role_label) {
            let (parent, role) = full_name.rsplit_once('/').ok_or(NoFqanReason::RootRole)?;
            if role == NULL {
                return Err(NoFqanReason::NullRole);
            }
            (Self { group: format!("/{parent}"), role: Some(role.to_owned()) }, FqanKind::Role)
        } else {
            let kind = if has_label(&vo.optional_label) { FqanKind::Optional } else { FqanKind::Compulsory };
            (Self { group: format!("/{full_name}"), role: None }, kind)
        };
        let length = fqan.group.len() + fqan.role.as_ref().map_or(0, |role| ROLE.len() + role.len());
        if length > MAX_FQAN_LEN { Err(NoFqanReason::TooLong) } else { Ok((fqan, kind)) }
    }

    /// Returns whether the FQAN belongs to this VO.
    pub(super) fn is_within(&self, vo: &VoName) -> bool {
        self.group.strip_prefix('/').is_some_and(|path| path.split('/').next() == Some(vo.as_str()))
    }

    /// Returns whether the requested FQAN `requested` matches this one.
    pub(super) fn matches(&self, requested: &Self) -> bool {
        self.role == requested.role && (requested.group.is_empty() || self.group == requested.group)
    }

    /// Formats the FQAN for an attribute certificate, in the short or long form.
    #[must_use]
    pub fn format(&self, is_short: bool) -> String {
        match (is_short, &self.role) {
            (true, _) => self.to_string(),
            (false, Some(_)) => format!("{self}{NO_CAPABILITY}"),
            (false, None) => format!("{self}{NO_ROLE}{NO_CAPABILITY}"),
        }
    }

    /// Returns the full name of the group with this FQAN: `vo/a` or, for a role, `vo/a/pilot`. Returns `None` for a
    /// role in any group.
    pub(super) fn full_name(&self) -> Option<String> {
        let group = self.group.strip_prefix('/')?;
        Some(self.role.as_ref().map_or_else(|| group.to_owned(), |role| format!("{group}/{role}")))
    }
}

impl fmt::Display for Fqan {
    /// Formats the FQAN in the short form.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.group)?;
        self.role.as_ref().map_or(Ok(()), |role| write!(f, "{ROLE}{role}"))
    }
}

fn is_valid_component(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'.' | b'-'))
}

//! Determines which related records a response has to read.

use woad_identity::UserId;

use crate::limits::{MAX_DEFAULT_MEMBERS, MAX_MEMBERS};
use crate::path::AttributeSlot;
use crate::projection::Projection;
use crate::schema::{Attribute, GROUPS, INDIGO_GROUP, INDIGO_USER, ResourceType, Schema, USERS};

/// The data from related records that a response, filter or sort order uses.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "each flag independently enables reading one kind of record")]
pub struct RelatedData {
    /// A user's groups.
    pub(super) groups: bool,
    /// A user's roles.
    pub(super) roles: bool,
    /// A group's members.
    pub(super) members: MemberSelection,
    /// The names of a group's members.
    pub(super) member_names: bool,
    /// The names of a group's ancestors.
    pub(super) full_names: bool,
}

/// The members of a group to render.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) enum MemberSelection {
    /// No members.
    #[default]
    Omit,
    /// All members, or none if there are too many.
    IfFew,
    /// All members, or an error if there are too many.
    All,
    /// Only these users.
    Only(Vec<UserId>),
}

impl MemberSelection {
    pub(super) const fn limit(&self) -> usize {
        match self {
            Self::Omit | Self::Only(_) => 0,
            Self::IfFew => MAX_DEFAULT_MEMBERS,
            Self::All => MAX_MEMBERS,
        }
    }
}

fn core_slot(kind: &'static ResourceType, name: &str) -> Option<AttributeSlot> {
    kind.attribute(name).map(|attribute| AttributeSlot { extension: None, attribute })
}

fn extension_slot(schema: &'static Schema, name: &str) -> Option<AttributeSlot> {
    schema.attribute(name).map(|attribute| AttributeSlot { extension: Some(schema.id), attribute })
}

impl RelatedData {
    /// Returns the related data that is needed to read these attributes.
    pub(crate) fn from_slots(slots: &[AttributeSlot]) -> Self {
        let uses_attribute = |name: &str| slots.iter().any(|slot| slot.attribute.name == name);
        Self {
            groups: uses_attribute("groups"),
            roles: uses_attribute("authorities"),
            members: if uses_attribute("members") { MemberSelection::All } else { MemberSelection::Omit },
            member_names: uses_attribute("members"),
            full_names: uses_attribute("fullName") || uses_attribute("parentGroup"),
        }
    }

    /// Loads only these members, for a filter that refers only to them.
    pub(crate) fn with_members(self, users: Vec<UserId>) -> Self {
        Self { members: MemberSelection::Only(users), ..self }
    }

    /// Returns the related data that is needed to render the attributes of a projection.
    #[must_use]
    pub fn from_projection(projection: &Projection) -> Self {
        let includes_slot = |slot: Option<AttributeSlot>| slot.is_some_and(|slot| projection.includes(&slot));
        let includes_sub = |slot: Option<AttributeSlot>, sub: &str| {
            let check_sub_attribute = |slot: &AttributeSlot| {
                slot.attribute
                    .sub_attribute(sub)
                    .map(|sub: &'static Attribute| projection.includes_sub_attribute(slot, sub))
            };
            slot.filter(|slot| projection.includes(slot)).as_ref().and_then(check_sub_attribute).unwrap_or_default()
        };
        let members = core_slot(&GROUPS, "members");
        Self {
            groups: includes_slot(core_slot(&USERS, "groups")),
            roles: includes_slot(extension_slot(&INDIGO_USER, "authorities")),
            members: match members {
                Some(slot) if projection.is_explicitly_requested(&slot) => MemberSelection::All,
                slot if includes_slot(slot) => MemberSelection::IfFew,
                _ => MemberSelection::Omit,
            },
            member_names: includes_sub(members, "display"),
            full_names: includes_slot(extension_slot(&INDIGO_GROUP, "fullName"))
                || includes_sub(extension_slot(&INDIGO_GROUP, "parentGroup"), "display"),
        }
    }
}

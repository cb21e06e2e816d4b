//! Determines which related records a response has to read.

use woad_identity::UserId;

use crate::limits::{MAX_MEMBERS, MAX_MEMBERS_SHOWN};
use crate::path::Place;
use crate::projection::Projection;
use crate::schema::{Attribute, GROUPS, INDIGO_GROUP, INDIGO_USER, ResourceType, Schema, USERS};

/// The data from related records that a response, filter or sort order uses.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "each flag independently enables reading one kind of record")]
pub struct Needs {
    /// A user's groups.
    pub(super) groups: bool,
    /// A user's roles.
    pub(super) roles: bool,
    /// A group's members.
    pub(super) members: Members,
    /// The names of a group's members.
    pub(super) member_names: bool,
    /// The names of a group's ancestors.
    pub(super) full_names: bool,
}

/// The members of a group to render.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) enum Members {
    /// No members.
    #[default]
    No,
    /// All members, or none if there are too many.
    IfFew,
    /// All members, or an error if there are too many.
    All,
    /// Only these users.
    These(Vec<UserId>),
}

impl Members {
    pub(super) const fn limit(&self) -> usize {
        match self {
            Self::No | Self::These(_) => 0,
            Self::IfFew => MAX_MEMBERS_SHOWN,
            Self::All => MAX_MEMBERS,
        }
    }
}

fn core(kind: &'static ResourceType, name: &str) -> Option<Place> {
    kind.attribute(name).map(|attribute| Place { extension: None, attribute })
}

fn added(schema: &'static Schema, name: &str) -> Option<Place> {
    schema.attribute(name).map(|attribute| Place { extension: Some(schema.id), attribute })
}

impl Needs {
    /// Returns the related data that is needed to read these attributes.
    pub(crate) fn of_places(places: &[Place]) -> Self {
        let looks_at = |name: &str| places.iter().any(|place| place.attribute.name == name);
        Self {
            groups: looks_at("groups"),
            roles: looks_at("authorities"),
            members: if looks_at("members") { Members::All } else { Members::No },
            member_names: looks_at("members"),
            full_names: looks_at("fullName") || looks_at("parentGroup"),
        }
    }

    /// Restricts the members to these users, for a filter that refers to no others.
    pub(crate) fn with_members(self, users: Vec<UserId>) -> Self {
        Self { members: Members::These(users), ..self }
    }

    /// Returns the related data that is needed to render the attributes of a projection.
    #[must_use]
    pub fn of(projection: &Projection) -> Self {
        let wants = |place: Option<Place>| place.is_some_and(|place| projection.wants(&place));
        let wants_sub = |place: Option<Place>, sub: &str| {
            let sub = |place: &Place| {
                place.attribute.sub(sub).map(|sub: &'static Attribute| projection.wants_sub(place, sub))
            };
            place.filter(|place| projection.wants(place)).as_ref().and_then(sub).unwrap_or_default()
        };
        let members = core(&GROUPS, "members");
        Self {
            groups: wants(core(&USERS, "groups")),
            roles: wants(added(&INDIGO_USER, "authorities")),
            members: match members {
                Some(place) if projection.names(&place) => Members::All,
                place if wants(place) => Members::IfFew,
                _ => Members::No,
            },
            member_names: wants_sub(members, "display"),
            full_names: wants(added(&INDIGO_GROUP, "fullName"))
                || wants_sub(added(&INDIGO_GROUP, "parentGroup"), "display"),
        }
    }
}

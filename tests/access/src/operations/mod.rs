//! The operations that a step can perform, in one table for each area of the product.
//!
//! An operation only calls the domain. The checks judge its changes from the facts, and any other write by its
//! [`Performer`]. Within a table, the steps of one workflow follow each other, because the generator often continues
//! with a nearby operation.

mod app_roles;
mod backup;
mod call;
mod certificates;
mod client_credentials;
mod client_documents;
mod clients;
mod clock;
mod credentials;
mod custom_claims;
mod enrolment;
mod extensions;
mod groups;
mod maintenance;
mod policies;
mod settings;
mod sources;
mod tokens;
mod upstream;
mod user_view;
mod users;

pub(crate) use call::Call;

use crate::outcome::StepResult;
use crate::script::Actor;
use crate::world::World;

pub(crate) const AREAS: &[&[Operation]] = &[
    users::OPERATIONS,
    user_view::OPERATIONS,
    certificates::OPERATIONS,
    credentials::OPERATIONS,
    groups::OPERATIONS,
    app_roles::OPERATIONS,
    clients::OPERATIONS,
    client_documents::OPERATIONS,
    client_credentials::OPERATIONS,
    custom_claims::OPERATIONS,
    extensions::OPERATIONS,
    policies::OPERATIONS,
    tokens::OPERATIONS,
    enrolment::OPERATIONS,
    sources::OPERATIONS,
    upstream::OPERATIONS,
    settings::OPERATIONS,
    maintenance::OPERATIONS,
    clock::OPERATIONS,
    backup::OPERATIONS,
];

pub(crate) fn all() -> impl Iterator<Item = &'static Operation> {
    AREAS.iter().copied().flatten()
}

/// Returns the possible values of a placeholder, or `None` if it stands for the name of an object.
pub(crate) fn choices(placeholder: &str) -> Option<Vec<&str>> {
    let list = match placeholder {
        "term" => "permanently|permanently|for-2-days|for-40-days",
        "period" => "permanently|permanently|for-2-days|for-40-days|after-2-days",
        "admin-role" => "administrator|user-administrator|client-administrator|auditor|reader",
        "scope" => "storage.read:/|storage.read:/|compute.create",
        "admin-scope" => "iam:admin.write|scim:write|iam:admin.clients|iam:admin.read",
        "grant-or-scope" => "client_credentials|client_credentials|password|storage.read:/|compute.create|scim:write",
        list if list.contains('|') => list,
        _ => return None,
    };
    Some(list.split('|').collect())
}

/// The kind of actor that usually performs an operation. The generator also lets other callers attempt the first six.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Performer {
    Operator,
    Administrator,
    UserAdministrator,
    ClientAdministrator,
    GroupManager,
    ClientOwner,
    /// A user with a session.
    Member,
    /// A user who need not be signed in, or a client that holds their tokens.
    Browser,
    Visitor,
    /// A directory or an identity provider.
    Source,
    ScimClient,
    Clock,
    /// The operation takes no caller, because only operators can reach it.
    OnlyOperator,
}

impl Performer {
    pub(crate) fn needs_session(self) -> bool {
        self != Self::Browser
    }

    pub(crate) fn accepts(self, actor: &Actor) -> bool {
        match self {
            Self::Member | Self::Browser => matches!(actor, Actor::User(_)),
            Self::Visitor => *actor == Actor::Visitor,
            Self::Source | Self::ScimClient => matches!(actor, Actor::Source(_)),
            Self::Clock => *actor == Actor::Clock,
            Self::OnlyOperator => *actor == Actor::Operator,
            _ => !matches!(actor, Actor::Source(_) | Actor::Clock),
        }
    }
}

/// The kind of transition, where that selects the checks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Effect {
    Ordinary,

    Rename,
    Move,
    Restore,
}

#[derive(Debug)]
pub(crate) struct Operation {
    /// The text in scripts, with a `<placeholder>` for each argument.
    pub(crate) template: &'static str,
    pub(crate) performer: Performer,
    /// The relative frequency in generated sequences.
    pub(crate) weight: u32,
    pub(crate) effect: Effect,
    pub(crate) run: fn(&mut World, &Call<'_>) -> StepResult,
}

impl Operation {
    const fn new(
        template: &'static str,
        performer: Performer,
        weight: u32,
        run: fn(&mut World, &Call<'_>) -> StepResult,
    ) -> Self {
        Self { template, performer, weight, effect: Effect::Ordinary, run }
    }

    const fn with_effect(self, effect: Effect) -> Self {
        Self { effect, ..self }
    }
}

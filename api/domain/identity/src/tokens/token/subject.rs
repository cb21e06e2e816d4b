//! The subjects that a token can have.

use super::expression_user::UserAuthentication;
use super::group_limit::GroupLimit;
use super::jti::GrantId;
use crate::authentication::session::Amr;
use crate::ids::{ClientId, UserId};

/// The subject of a token.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum TokenSubject {
    /// The client itself.
    Client,
    /// A signed-in user.
    User(UserSubject),
    /// The subject of another token, which the client exchanges for this one.
    Exchanged(ExchangedSubject),
}

/// A user who has allowed a client to act for them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UserSubject {
    /// The user's ID.
    pub user: UserId,
    /// The grant that the token is issued under. Revoking it revokes the token.
    pub grant_id: GrantId,
    /// When the user authenticated, in ms of cluster time; zero if an upstream provider did not say.
    pub auth_time_ms: u64,
    /// The methods by which the user authenticated.
    pub amr: Vec<Amr>,
    /// The authentication context class that an upstream provider asserted; empty if there is none.
    pub upstream_acr: String,
    /// The only groups of the user that the token may include; `None` means all.
    pub group_limit: Option<GroupLimit>,
}

/// The subject of a token, when it is not the client that holds the token.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DelegatedSubject {
    /// The user on whose behalf the client acts.
    User(UserId),
    /// Another client.
    Client(ClientId),
}

impl std::fmt::Display for DelegatedSubject {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::User(user) => user.fmt(f),
            Self::Client(client) => client.fmt(f),
        }
    }
}

/// The subject of an exchanged token, and the actors for it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExchangedSubject {
    /// The user or client that is the subject.
    pub subject: DelegatedSubject,
    /// The grant that the token is issued under. Revoking it revokes the token.
    pub grant_id: Option<GrantId>,
    /// The actors, latest first, for the `act` claim (RFC 8693 §4.1).
    pub actors: Vec<String>,
    /// The only groups of the user that the token may include, inherited from the subject token; `None` means all.
    pub group_limit: Option<GroupLimit>,
    /// When the user authenticated according to the subject token, in ms of cluster time; `None` if it did not say.
    pub auth_time_ms: Option<u64>,
    /// The authentication methods according to the subject token.
    pub amr: Vec<Amr>,
    /// The authentication context class that an upstream provider asserted, according to the subject token.
    pub upstream_acr: String,
}

impl TokenSubject {
    pub(super) fn to_authentication(&self) -> Option<UserAuthentication<'_>> {
        match self {
            Self::Client => None,
            Self::User(subject) => {
                Some(UserAuthentication { user: subject.user, amr: &subject.amr, upstream_acr: &subject.upstream_acr })
            }
            Self::Exchanged(exchanged) => match exchanged.subject {
                DelegatedSubject::User(user) => {
                    Some(UserAuthentication { user, amr: &exchanged.amr, upstream_acr: &exchanged.upstream_acr })
                }
                DelegatedSubject::Client(_) => None,
            },
        }
    }

    pub(super) const fn other_client(&self) -> Option<&ClientId> {
        match self {
            Self::Exchanged(exchanged) => match &exchanged.subject {
                DelegatedSubject::Client(id) => Some(id),
                DelegatedSubject::User(_) => None,
            },
            Self::Client | Self::User(_) => None,
        }
    }
}

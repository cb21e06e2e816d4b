//! Verifying an access token and reading its claims.

use std::fmt;

use raft_store_core::{Abort, Read, Stored};
use serde::de::{self, MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::{Map, Value};

use super::act::ACT;
use super::group_limit::GroupLimit;
use super::jti::Jti;
use super::pairwise;
use crate::binding::Confirmation;
use crate::client;
use crate::ids::{ClientId, UserId};
use crate::keys::{KeyCache, MAX_TOKEN_BYTES, TokenFault, kid_of};
use crate::realm::Realms;
use crate::session::Amr;

const AUTH_TIME: &str = "auth_time";
const AMR: &str = "amr";
/// What a token tells of the sign-in of its person (RFC 9068 §2.2.1).
pub(super) const SIGN_IN: [&str; 3] = [AUTH_TIME, "acr", AMR];

/// A claim that is a string, or an array of strings.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(untagged)]
pub enum OneOrMany {
    /// One value.
    One(String),
    /// Several.
    Many(Vec<String>),
}

impl OneOrMany {
    /// The values.
    #[must_use]
    pub fn values(&self) -> &[String] {
        match self {
            Self::One(value) => std::slice::from_ref(value),
            Self::Many(values) => values,
        }
    }
}

/// An access token's claims. Times must be whole seconds; `null` and repeated claims are refused.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct AccessClaims {
    /// Issuer.
    pub iss: String,
    /// Subject.
    pub sub: String,
    /// Client it was issued to.
    pub client_id: String,
    /// When issued.
    pub iat: u64,
    /// When it ends.
    pub exp: u64,
    /// When it begins.
    #[serde(default, deserialize_with = "given")]
    pub nbf: Option<u64>,
    /// Its id.
    pub jti: String,
    /// For whom.
    #[serde(default, deserialize_with = "given")]
    pub aud: Option<OneOrMany>,
    /// What it allows.
    #[serde(default, deserialize_with = "given")]
    pub scope: Option<String>,
    /// All other claims.
    #[serde(flatten, deserialize_with = "distinct")]
    pub rest: Map<String, Value>,
}

/// Refuses `null` for an optional claim: if it were read as "absent", it would switch off the check of that claim.
fn given<'de, D: Deserializer<'de>, T: Deserialize<'de>>(from: D) -> Result<Option<T>, D::Error> {
    T::deserialize(from).map(Some)
}

/// Reads an object and refuses repeated names, because readers disagree on which of the two values counts.
pub(super) fn distinct<'de, D: Deserializer<'de>>(from: D) -> Result<Map<String, Value>, D::Error> {
    struct Members;
    impl<'de> Visitor<'de> for Members {
        type Value = Map<String, Value>;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("claims")
        }

        fn visit_map<A: MapAccess<'de>>(self, mut from: A) -> Result<Self::Value, A::Error> {
            let mut out = Map::new();
            while let Some((name, value)) = from.next_entry::<String, Value>()? {
                if out.insert(name, value).is_some() {
                    return Err(de::Error::custom("repeated claim"));
                }
            }
            Ok(out)
        }
    }
    from.deserialize_map(Members)
}

/// A token that this realm signed. Whether it is still valid is for [`super::live`] to say.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct VerifiedToken {
    /// Its claims.
    pub claims: AccessClaims,
    /// Its id, parsed.
    pub jti: Jti,
    /// The client it was issued to.
    pub client: ClientId,
    /// The person it is about; `None`: a client, see [`Self::service`].
    pub user: Option<UserId>,
    /// Another client that it is about, whose token was exchanged for it; `None`: its own client, or a person.
    pub service: Option<ClientId>,
    /// What it is bound to: whoever takes it asks for the proof.
    pub confirmation: Option<Confirmation>,
}

impl VerifiedToken {
    /// Whether its client is not to know its person's own id.
    #[must_use]
    pub fn is_pairwise(&self) -> bool {
        self.claims.rest.contains_key(pairwise::SECTOR)
    }

    /// The only groups of its person that it may speak of; `None`: all.
    #[must_use]
    pub(crate) fn groups(&self) -> Option<GroupLimit> {
        GroupLimit::of(&self.claims)
    }

    /// When its person proved who they are, cluster time in ms, and how, as far as it tells.
    pub(crate) fn sign_in(&self) -> (Option<u64>, Vec<Amr>) {
        let auth_time = self.claims.rest.get(AUTH_TIME).and_then(Value::as_u64);
        let methods = self.claims.names(AMR);
        (auth_time.map(|at| at.saturating_mul(1000)), methods.iter().filter_map(|name| Amr::by_name(name)).collect())
    }
}

/// Verifies a token's signature, algorithm, issuer and form. Reads the key's record, so that a retired key verifies
/// nothing.
///
/// # Errors
/// Inner: see [`TokenFault`]. Outer: when storage fails.
pub fn verify(
    read: &impl Read,
    realm: &Stored<Realms>,
    keys: &KeyCache,
    token: &str,
) -> Result<Result<VerifiedToken, TokenFault>, Abort> {
    let kid = match kid_of(token, MAX_TOKEN_BYTES) {
        Ok(kid) => kid,
        Err(fault) => return Ok(Err(fault)),
    };
    let Ok(verifier) = keys.verifier(read, &realm.key, &kid)? else { return Ok(Err(TokenFault::UnknownKey)) };
    let claims = match verifier.verify::<AccessClaims>(token, &realm.row.issuer) {
        Ok(claims) => claims,
        Err(fault) => return Ok(Err(fault)),
    };
    // No client has the id of a user, and only an exchanged token is about a client that is not its own.
    let service = match ClientId::parse(&claims.sub) {
        Ok(other) if claims.sub != claims.client_id && claims.rest.contains_key(ACT) => {
            client::get(read, &realm.key, &other)?.map(|_| other)
        }
        _ => None,
    };
    let mut token = parsed(claims, service);
    if let Ok(VerifiedToken { user: Some(user), claims, .. }) = &mut token {
        *user = pairwise::person(read, &realm.key, pairwise::sector_in(&claims.rest), *user)?;
    }
    Ok(token)
}

fn parsed(claims: AccessClaims, service: Option<ClientId>) -> Result<VerifiedToken, TokenFault> {
    let jti = Jti::parse(&claims.jti).map_err(|_| TokenFault::Jti)?;
    let client = ClientId::parse(&claims.client_id).map_err(|_| TokenFault::Malformed)?;
    let user = if claims.sub == claims.client_id || service.is_some() {
        None
    } else {
        Some(UserId::parse(&claims.sub).map_err(|_| TokenFault::Malformed)?)
    };
    let confirmation = claims.rest.get("cnf").map(Confirmation::deserialize).transpose();
    let confirmation = confirmation.map_err(|_| TokenFault::Malformed)?;
    Ok(VerifiedToken { claims, jti, client, user, service, confirmation })
}

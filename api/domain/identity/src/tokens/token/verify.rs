//! Verifies an access token and parses its claims.

use std::fmt;

use raft_store_core::{AbortError, Read, Revision, StoredRecord};
use serde::de::{self, MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::{Map, Value};

use super::act::ACT;
use super::group_limit::GroupLimit;
use super::jti::Jti;
use super::pairwise;
use crate::authentication::session::{Acr, Amr};
use crate::clients::client;
use crate::ids::{ClientId, UserId};
use crate::realms::realm::{Realm, Realms};
use crate::tokens::keys::{KeyCache, MAX_TOKEN_BYTES, TokenVerificationError, parse_kid};
use crate::tokens::sender_constraint::Confirmation;

const AUTH_TIME: &str = "auth_time";
const ACR: &str = "acr";
const AMR: &str = "amr";
/// The claim that lists the names of the claims that hooks added. Userinfo and introspection repeat those claims.
pub(super) const HOOK_CLAIMS: &str = "hook_claims";
/// The claims that describe the user's login (RFC 9068 §2.2.1).
pub(super) const AUTHENTICATION_CLAIMS: [&str; 3] = [AUTH_TIME, ACR, AMR];

/// A claim that is a string, or an array of strings.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(untagged)]
pub enum OneOrMany {
    /// One value.
    One(String),
    /// Several values.
    Many(Vec<String>),
}

impl OneOrMany {
    /// Returns the values.
    #[must_use]
    pub fn values(&self) -> &[String] {
        match self {
            Self::One(value) => std::slice::from_ref(value),
            Self::Many(values) => values,
        }
    }
}

/// An access token's claims. Times must be whole seconds; `null` and repeated claims are rejected.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct AccessClaims {
    /// The issuer.
    pub iss: String,
    /// The subject.
    pub sub: String,
    /// The client that the token was issued to.
    pub client_id: String,
    /// The issue time.
    pub iat: u64,
    /// The expiry time.
    pub exp: u64,
    /// The time from which the token is valid.
    #[serde(default, deserialize_with = "deserialize_non_null")]
    pub nbf: Option<u64>,
    /// The token ID.
    pub jti: String,
    /// The audience.
    #[serde(default, deserialize_with = "deserialize_non_null")]
    pub aud: Option<OneOrMany>,
    /// The scopes, separated by spaces.
    #[serde(default, deserialize_with = "deserialize_non_null")]
    pub scope: Option<String>,
    /// All other claims.
    #[serde(flatten, deserialize_with = "deserialize_unique_members")]
    pub other_claims: Map<String, Value>,
}

/// Rejects `null` for an optional claim: if it were read as absent, it would disable the check of that claim.
fn deserialize_non_null<'de, D: Deserializer<'de>, T: Deserialize<'de>>(from: D) -> Result<Option<T>, D::Error> {
    T::deserialize(from).map(Some)
}

/// Reads an object and rejects repeated names, because parsers disagree on which of the two values applies.
pub(super) fn deserialize_unique_members<'de, D: Deserializer<'de>>(from: D) -> Result<Map<String, Value>, D::Error> {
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

/// A token that this realm signed. [`super::check_active`] checks whether it is still active.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct VerifiedToken {
    /// The token's claims.
    pub claims: AccessClaims,
    /// The parsed token ID.
    pub jti: Jti,
    /// The cluster's revision at which the token was issued; `None` if the realm's restore or move has revoked it.
    pub revision: Option<Revision>,
    /// The client that the token was issued to.
    pub client: ClientId,
    /// The user who is the subject. `None` if the subject is a client; see [`Self::subject_client`].
    pub user: Option<UserId>,
    /// The other client that is the subject, if its token was exchanged for this one. `None` if the subject is the
    /// token's own client or a user.
    pub subject_client: Option<ClientId>,
    /// The key or certificate that the token is bound to. The recipient must require proof of it.
    pub confirmation: Option<Confirmation>,
}

impl VerifiedToken {
    /// Returns whether the token has a pairwise subject, which hides the user's real ID from the client.
    #[must_use]
    pub fn is_pairwise(&self) -> bool {
        self.claims.other_claims.contains_key(pairwise::SECTOR)
    }

    /// Returns the only groups of the user that the token may include; `None` means all.
    #[must_use]
    pub(crate) fn group_limit(&self) -> Option<GroupLimit> {
        GroupLimit::from_claims(&self.claims)
    }

    /// Returns when the user authenticated, in ms of cluster time, and by which methods, as far as the token states
    /// them.
    pub(crate) fn authentication(&self) -> (Option<u64>, Vec<Amr>) {
        let auth_time = self.claims.other_claims.get(AUTH_TIME).and_then(Value::as_u64);
        let methods = self.claims.string_array(AMR);
        (
            auth_time.map(|seconds| seconds.saturating_mul(1000)),
            methods.iter().filter_map(|name| Amr::from_name(name)).collect(),
        )
    }

    /// Returns the token's `acr` if an upstream provider asserted it, and otherwise an empty string.
    pub(crate) fn upstream_acr(&self) -> &str {
        let acr = self.claims.other_claims.get(ACR).and_then(Value::as_str);
        acr.filter(|_| Acr::from_methods(&self.authentication().1).is_none()).unwrap_or_default()
    }

    /// Returns the claims that hooks added to the token.
    pub(super) fn hook_claims(&self) -> Map<String, Value> {
        let claims = &self.claims.other_claims;
        let names = claims.get(HOOK_CLAIMS).and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str);
        names.filter_map(|name| Some((name.to_owned(), claims.get(name)?.clone()))).collect()
    }
}

/// Verifies a token's signature, algorithm, issuer and format. Reads the key's record, so that a retired key verifies
/// nothing.
///
/// # Errors
/// Inner error: see [`TokenVerificationError`]. Outer error: when storage fails.
pub fn verify(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    keys: &KeyCache,
    token: &str,
) -> Result<Result<VerifiedToken, TokenVerificationError>, AbortError> {
    let kid = match parse_kid(token, MAX_TOKEN_BYTES) {
        Ok(kid) => kid,
        Err(error) => return Ok(Err(error)),
    };
    let Ok(verifier) = keys.verifier(read, &realm.key, &kid)? else {
        return Ok(Err(TokenVerificationError::UnknownKey));
    };
    let claims = match verifier
        .verify::<AccessClaims>(token, realm.row.expected_issuer(token, realm.row.issuer_check_time(read)))
    {
        Ok(claims) => claims,
        Err(error) => return Ok(Err(error)),
    };
    // No client has a user's ID, and only an exchanged token has another client as its subject.
    let subject_client = match ClientId::parse(&claims.sub) {
        Ok(other) if claims.sub != claims.client_id && claims.other_claims.contains_key(ACT) => {
            client::get(read, &realm.key, &other)?.map(|_| other)
        }
        _ => None,
    };
    let mut token = parse_verified(&realm.row, claims, subject_client);
    if let Ok(VerifiedToken { user: Some(user), claims, .. }) = &mut token {
        *user = pairwise::to_user_id(read, &realm.key, pairwise::sector_from_claims(&claims.other_claims), *user)?;
    }
    Ok(token)
}

fn parse_verified(
    realm: &Realm,
    claims: AccessClaims,
    subject_client: Option<ClientId>,
) -> Result<VerifiedToken, TokenVerificationError> {
    let jti = Jti::parse(&claims.jti).map_err(|_| TokenVerificationError::Jti)?;
    let client = ClientId::parse(&claims.client_id).map_err(|_| TokenVerificationError::Malformed)?;
    let user = if claims.sub == claims.client_id || subject_client.is_some() {
        None
    } else {
        Some(UserId::parse(&claims.sub).map_err(|_| TokenVerificationError::Malformed)?)
    };
    let confirmation = claims.other_claims.get("cnf").map(Confirmation::deserialize).transpose();
    let confirmation = confirmation.map_err(|_| TokenVerificationError::Malformed)?;
    Ok(VerifiedToken { claims, jti, revision: realm.issued_revision(&jti), client, user, subject_client, confirmation })
}

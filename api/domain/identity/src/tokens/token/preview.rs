//! Previews the claims that a client would receive if a user signed in to it now.
//!
//! The claims come from the functions that build real tokens, but nothing is issued: the claims are not signed, and
//! those that bind a token to its response are omitted, so they grant no access.

use raft_store_core::{AbortError, Read, StoredRecord};
use serde_json::{Map, Value};

use super::explain::{PreviewRequest, TokenExplanation, explain};
use super::id_token::ResponseBinding;
use super::issuance_decision::{DecisionInput, IssuePoint, TokenPermit, decide_with};
use super::issuance_error::IssueTokenError;
use super::jti::GrantId;
use super::scope_evaluation::OPENID;
use super::subject::{TokenSubject, UserSubject};
use super::verify::AccessClaims;
use super::{access_token, id_token, userinfo};
use crate::access::{self, Caller, Permission};
use crate::authentication::session::{Amr, LiveSession};
use crate::clients::client::{self, AuthMethod, Client, Clients, GrantType, registration};
use crate::ids::{ClientId, RealmId};
use crate::protocols::saml_idp::attributes::build_attributes;
use crate::realms::realm::Realms;
use crate::tokens::audience::Audience;
use crate::tokens::custom_claim::ClaimDestination;
use crate::tokens::grant::ActiveUserGrant;
use crate::tokens::scope::ScopeList;
use crate::users::user;

/// The ID of the example client that is used if none is specified.
const EXAMPLE_CLIENT_ID: &str = "example";
/// The scopes that the example client requests by default.
const EXAMPLE_SCOPES: &str = "openid profile email";

/// The claims that the token and userinfo responses would contain.
#[derive(Clone, Debug, PartialEq)]
pub struct TokenPreview {
    /// The client. If none was specified, this is an example client that is not stored.
    pub client: StoredRecord<Clients>,
    /// The verdict on each scope. Its outcome gives the reason if no token would be issued.
    pub explanation: TokenExplanation,
    /// The claims of the access token; empty if there would be none.
    pub access_token: Map<String, Value>,
    /// The claims of the ID token; empty if there would be none.
    pub id_token: Map<String, Value>,
    /// The userinfo response; empty if there would be none.
    pub userinfo: Map<String, Value>,
    /// The attributes of a SAML client's assertion. Only [`preview_request`] sets them.
    pub saml_attributes: Vec<(String, Vec<String>)>,
}

/// Previews the claims that a client would receive for the session's user, or for itself if it signs no users in. If
/// `id` is `None`, an example client is used that holds exactly the requested scopes. Without `scopes`, the client
/// requests all that it holds.
///
/// # Errors
/// Inner error: the client does not exist. Outer error: when the caller neither owns the client nor may read all
/// clients, or storage fails.
pub fn preview_tokens(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    id: Option<&ClientId>,
    scopes: Option<&ScopeList>,
    session: &LiveSession,
    caller: &Caller,
) -> Result<Result<TokenPreview, client::ClientNotFoundError>, AbortError> {
    access::authorize(read, &realm.key, caller, Permission::ManageSessions(session.user().key.1))?;
    let client = match id {
        Some(id) => load_visible_client(read, &realm.key, id, caller)?,
        None => Some(build_example_client(&realm.key, scopes)?),
    };
    let Some(client) = client else { return Ok(Err(client::ClientNotFoundError)) };
    let grants = [GrantType::AuthorizationCode, GrantType::DeviceCode, GrantType::ClientCredentials];
    let grant =
        grants.into_iter().find(|grant| client.row.allows_grant(*grant)).unwrap_or(GrantType::AuthorizationCode);
    let user = (grant != GrantType::ClientCredentials).then_some(session.user().key.1);
    let request = PreviewRequest { client: &client, user, grant_type: grant, scopes, expires_in: None };
    let subject = user.map_or(TokenSubject::Client, |user| {
        TokenSubject::User(UserSubject {
            user,
            grant_id: GrantId([0; 16]),
            auth_time_ms: session.auth_time_ms(),
            amr: session.amr().to_vec(),
            upstream_acr: session.upstream_acr().to_owned(),
            group_limit: None,
        })
    });
    build_preview(read, realm, &request, &Audience::default(), &subject).map(|(preview, _)| Ok(preview))
}

/// Previews the claims for any user, or for the client itself. The user is assumed to have signed in just now with a
/// password, and with a second factor if `with_second_factor` is set or the token requires one.
///
/// # Errors
/// When the caller may not read the whole realm, or storage fails.
pub fn preview_request(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    request: &PreviewRequest<'_>,
    audience: &Audience,
    with_second_factor: bool,
    caller: &Caller,
) -> Result<TokenPreview, AbortError> {
    access::authorize_read(read, &realm.key, caller, Permission::ReadRealm)?;
    let subject = request.user.map_or(TokenSubject::Client, |user| {
        TokenSubject::User(UserSubject {
            user,
            grant_id: GrantId([0; 16]),
            auth_time_ms: read.now().0,
            amr: [Amr::Password].into_iter().chain(with_second_factor.then_some(Amr::OneTimePassword)).collect(),
            upstream_acr: String::new(),
            group_limit: None,
        })
    });
    let (mut preview, permit) = build_preview(read, realm, request, audience, &subject)?;
    let lacks_second_factor = matches!(
        preview.error(),
        Some(IssueTokenError::SecondFactorRequired | IssueTokenError::SecondFactorRequiredByRule(_))
    );
    if lacks_second_factor && !with_second_factor {
        let with_second_factor = true;
        return preview_request(read, realm, request, audience, with_second_factor, caller);
    }
    if let (Some(saml), Some(permit), Some(id)) = (&request.client.row.saml, permit, request.user)
        && let Some(user) = user::get(read, &realm.key, id)?
    {
        let grant = ActiveUserGrant { client: request.client.clone(), user };
        let mut claims = userinfo::build_claims_without_token(read, realm, grant, &permit.scopes)?;
        permit.custom_claims.add_to(&mut claims, ClaimDestination::Userinfo);
        preview = TokenPreview {
            saml_attributes: build_attributes(saml, &claims),
            ..TokenPreview::new(preview.client, preview.explanation)
        };
    }
    Ok(preview)
}

fn build_preview(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    request: &PreviewRequest<'_>,
    audience: &Audience,
    subject: &TokenSubject,
) -> Result<(TokenPreview, Option<TokenPermit>), AbortError> {
    let mut preview = TokenPreview::new(request.client.clone(), explain(read, realm, request)?);
    let Ok(granted) = &preview.explanation.outcome else { return Ok((preview, None)) };
    let input = DecisionInput {
        issue_point: IssuePoint::of(read),
        client: request.client,
        auth_method: request.client.row.auth_method()?,
        subject,
        grant_type: request.grant_type,
        scopes: Some(granted),
        audience,
        expires_in: None,
    };
    let decision = decide_with(read, realm, &input)?;
    match &decision {
        Ok(permit) => preview.fill(permit)?,
        Err(error) => preview.explanation.outcome = Err(error.clone()),
    }
    Ok((preview, decision.ok()))
}

/// Loads the client, if the caller owns it or may read all clients.
fn load_visible_client(
    read: &dyn Read,
    realm: &RealmId,
    id: &ClientId,
    caller: &Caller,
) -> Result<Option<StoredRecord<Clients>>, AbortError> {
    let owners = registration::list_owners(read, realm, id)?;
    let is_owner = caller.user_id().is_some_and(|user| owners.contains(&user));
    access::authorize(read, realm, caller, if is_owner { Permission::OwnClients } else { Permission::ReadClients })?;
    client::get(read, realm, id)
}

/// Builds an example client that signs users in and holds only these scopes.
fn build_example_client(realm: &RealmId, scopes: Option<&ScopeList>) -> Result<StoredRecord<Clients>, AbortError> {
    let id = ClientId::parse(EXAMPLE_CLIENT_ID).map_err(|_| AbortError::corrupt("client id"))?;
    let row = Client {
        scope: scopes.map_or_else(|| EXAMPLE_SCOPES.to_owned(), ToString::to_string),
        grant_types: vec![GrantType::AuthorizationCode.stored()],
        token_endpoint_auth_method: AuthMethod::ClientSecretBasic.stored(),
        active: true,
        ..Client::default()
    };
    Ok(StoredRecord::uncommitted((realm.clone(), id), row))
}

/// Parses a JSON object that one of this crate's functions wrote.
fn parse_object(json: &[u8]) -> Result<Map<String, Value>, AbortError> {
    serde_json::from_slice(json).map_err(|_| AbortError::corrupt("claims"))
}

impl TokenPreview {
    fn new(client: StoredRecord<Clients>, explanation: TokenExplanation) -> Self {
        Self {
            client,
            explanation,
            access_token: Map::new(),
            id_token: Map::new(),
            userinfo: Map::new(),
            saml_attributes: Vec::new(),
        }
    }

    fn fill(&mut self, permit: &TokenPermit) -> Result<(), AbortError> {
        let jti = permit.build_jti(permit.issue_point.revision, None, [0; 16]);
        let claims = match access_token::build_claims(permit, &jti, permit.issue_point.now) {
            Ok((_, claims)) => claims,
            Err(error) => {
                self.explanation.outcome = Err(error);
                return Ok(());
            }
        };
        self.access_token = parse_object(&claims)?;
        // Every real token has a different ID.
        self.access_token.remove("jti");
        let auth_time_requested = false;
        if let Ok(claims) = id_token::build_claims(permit, auth_time_requested, ResponseBinding::default()) {
            self.id_token = parse_object(&claims)?;
        }
        if let Some(login) = permit.login.as_ref().filter(|_| permit.scopes.has(OPENID)) {
            let claims: AccessClaims = serde_json::from_slice(&claims).map_err(|_| AbortError::corrupt("claims"))?;
            self.userinfo = userinfo::build_claims(&login.user, &permit.scopes, &claims);
            self.userinfo.extend(permit.roles.to_claims(permit.profile, &[permit.client.as_str()]));
            permit.custom_claims.add_to(&mut self.userinfo, ClaimDestination::Userinfo);
        }
        Ok(())
    }

    /// Returns the reason no token would be issued.
    #[must_use]
    pub const fn error(&self) -> Option<&IssueTokenError> {
        match &self.explanation.outcome {
            Ok(_) => None,
            Err(error) => Some(error),
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::authentication::session::{self, Amr, SessionParams};
    use crate::clients::client::ClientPatch;
    use crate::opaque_token;
    use crate::realms::realm;
    use crate::testing::{id, root, vo};
    use crate::tokens::token::testing::{TokenFixture, scope_list, uid};
    use crate::users::user;

    fn start_session(fixture: &TokenFixture, n: u8) -> LiveSession {
        let hash = opaque_token::TokenHash::digest(&[n]);
        let seed = SessionParams { hash, amr: vec![Amr::Password], ip: None, user_agent: String::new() };
        let started = fixture.store.run(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            let user = user::get(tx, &vo(), uid(n))?.unwrap();
            session::start_session(tx, &realm, user, &seed, None).map(raft_store_core::TxDecision::Commit)
        });
        started.unwrap()
    }

    #[test]
    fn preview_matches_the_endpoints() {
        let fixture = TokenFixture::with_default_realm("openid profile email storage.read:/");
        fixture.transact(|tx| registration::add_owner(tx, &vo(), &id("app"), uid(1), &root())).unwrap();
        let realm = fixture.realm();
        let session = start_session(&fixture, 1);
        let caller = Caller::session(&session, None, "r");
        let requested = scope_list("openid profile");
        let preview = fixture.store.with_view(|view| {
            preview_tokens(view, &realm, Some(&id("app")), Some(&requested), &session, &caller).map(Result::unwrap)
        });
        let preview = preview.unwrap();
        let issued_token = fixture.issue_access_token("openid profile");
        assert_eq!(Value::Object(preview.userinfo), fixture.userinfo(&issued_token).unwrap());
        let mut issued_claims = fixture.claims(&fixture.permit("openid profile"));
        issued_claims.as_object_mut().unwrap().remove("jti");
        assert_eq!(Value::Object(preview.access_token), issued_claims);
        assert_eq!(preview.id_token["aud"], "app");
        assert!(!preview.id_token.contains_key("at_hash") && !preview.id_token.contains_key("jti"));
    }

    #[test]
    fn users_cannot_preview_other_users_clients() {
        let fixture = TokenFixture::with_default_realm("openid");
        fixture.add_client("robot", "storage.read:/", ClientPatch::default());
        let realm = fixture.realm();
        let session = start_session(&fixture, 1);
        let caller = Caller::session(&session, None, "r");
        let preview_for_client = |id: Option<&ClientId>| {
            fixture
                .store
                .with_view(|view| preview_tokens(view, &realm, id, None, &session, &caller).map(Result::unwrap))
        };
        assert!(preview_for_client(Some(&id("robot"))).is_err());
        let example = preview_for_client(None).unwrap();
        assert_eq!(example.access_token["scope"], json!("openid profile email"));
    }
}

//! Previews the claims that a client would receive if a user signed in to it now.
//!
//! The claims come from the functions that build real tokens, but nothing is issued: the claims are not signed, and
//! those that bind a token to its response are omitted, so they grant no access.

use raft_store_core::{Abort, Read, Stored};
use serde_json::{Map, Value};

use super::claims::AccessClaims;
use super::decide::{IssueRefused, Permit, Subject, Terms, UserSubject, decide_on};
use super::explain::{Explanation, Preview, explain};
use super::id_token::Tie;
use super::jti::{GrantId, Jti};
use super::judge::OPENID;
use super::{id_token, issue, userinfo};
use crate::access::{self, Caller, Right};
use crate::audience::Audience;
use crate::client::{self, AuthMethod, Client, Clients, GrantType, registration};
use crate::ids::{ClientId, RealmId};
use crate::realm::Realms;
use crate::scope::ScopeList;
use crate::session::LiveSession;

/// The ID of the example client that is used if none is specified.
const NOBODYS: &str = "example";
/// The scopes that the example client requests by default.
const USUAL: &str = "openid profile email";

/// The claims that the token and userinfo responses would contain.
#[derive(Clone, Debug, PartialEq)]
pub struct Rehearsal {
    /// The client. If none was specified, this is an example client that is not stored.
    pub client: Stored<Clients>,
    /// The verdict on each scope. Its outcome gives the reason if no token would be issued.
    pub explained: Explanation,
    /// The claims of the access token; empty if there would be none.
    pub access_token: Map<String, Value>,
    /// The claims of the ID token; empty if there would be none.
    pub id_token: Map<String, Value>,
    /// The userinfo response; empty if there would be none.
    pub userinfo: Map<String, Value>,
}

/// Previews the claims that a client would receive for the session's user, or for itself if it signs no users in. If
/// `id` is `None`, an example client is used that holds exactly the requested scopes. Without `scopes`, the client
/// requests all that it holds.
///
/// # Errors
/// Inner: the client does not exist. Outer: when the caller neither owns the client nor may read all clients, or
/// storage fails.
pub fn rehearse(
    read: &impl Read,
    realm: &Stored<Realms>,
    id: Option<&ClientId>,
    scopes: Option<&ScopeList>,
    (session, caller): (&LiveSession, &Caller),
) -> Result<Result<Rehearsal, client::NoSuchClient>, Abort> {
    access::may(read, &realm.key, caller, Right::ActFor(session.user().key.1))?;
    let client = match id {
        Some(id) => known(read, &realm.key, id, caller)?,
        None => Some(nobodys(&realm.key, scopes)?),
    };
    let Some(client) = client else { return Ok(Err(client::NoSuchClient)) };
    let grants = [GrantType::AuthorizationCode, GrantType::DeviceCode, GrantType::ClientCredentials];
    let grant = grants.into_iter().find(|grant| client.row.may_use(*grant)).unwrap_or(GrantType::AuthorizationCode);
    let user = (grant != GrantType::ClientCredentials).then_some(session.user().key.1);
    let explained = explain(read, realm, &Preview { client: &client, user, grant, scopes, expires_in: None })?;
    let mut told =
        Rehearsal { client, explained, access_token: Map::new(), id_token: Map::new(), userinfo: Map::new() };
    let Ok(granted) = &told.explained.outcome else { return Ok(Ok(told)) };
    let subject = user.map_or(Subject::Client, |user| {
        Subject::User(UserSubject {
            user,
            grant: GrantId([0; 16]),
            auth_time_ms: session.auth_time_ms(),
            amr: session.amr().to_vec(),
            groups: None,
        })
    });
    let terms = Terms {
        client: &told.client,
        method: told.client.row.auth_method()?,
        subject: &subject,
        grant,
        scopes: Some(granted),
        audience: &Audience::default(),
        expires_in: None,
    };
    let decided = decide_on(read, realm, &terms)?;
    match decided {
        Ok(permit) => told.fill(&permit)?,
        Err(refused) => told.explained.outcome = Err(refused),
    }
    Ok(Ok(told))
}

/// Loads the client, if the caller owns it or may read all clients.
fn known(read: &impl Read, realm: &RealmId, id: &ClientId, caller: &Caller) -> Result<Option<Stored<Clients>>, Abort> {
    let owners = registration::owners(read, realm, id)?;
    let owns = caller.person().is_some_and(|person| owners.contains(&person));
    access::may(read, realm, caller, if owns { Right::OwnClients } else { Right::ReadClients })?;
    client::get(read, realm, id)
}

/// Builds an example client that signs users in and holds only these scopes.
fn nobodys(realm: &RealmId, scopes: Option<&ScopeList>) -> Result<Stored<Clients>, Abort> {
    let id = ClientId::parse(NOBODYS).map_err(|_| Abort::corrupt("client id"))?;
    let row = Client {
        scope: scopes.map_or_else(|| USUAL.to_owned(), ToString::to_string),
        grant_types: vec![GrantType::AuthorizationCode.stored()],
        token_endpoint_auth_method: AuthMethod::ClientSecretBasic.stored(),
        active: true,
        ..Client::default()
    };
    Ok(Stored::uncommitted((realm.clone(), id), row))
}

/// Parses a JSON object that one of this crate's functions wrote.
fn members(json: &[u8]) -> Result<Map<String, Value>, Abort> {
    serde_json::from_slice(json).map_err(|_| Abort::corrupt("claims"))
}

impl Rehearsal {
    fn fill(&mut self, permit: &Permit) -> Result<(), Abort> {
        let jti = Jti { revision: permit.revision, grant: None, random: [0; 16] };
        let claims = match issue::claims(permit, &jti) {
            Ok((_, claims)) => claims,
            Err(refused) => {
                self.explained.outcome = Err(refused);
                return Ok(());
            }
        };
        self.access_token = members(&claims)?;
        // Every real token has a different ID.
        self.access_token.remove("jti");
        if let Ok(claims) = id_token::claims(permit, false, Tie::default()) {
            self.id_token = members(&claims)?;
        }
        if let Some(signed_in) = permit.signed_in.as_ref().filter(|_| permit.scopes.has(OPENID)) {
            let claims: AccessClaims = serde_json::from_slice(&claims).map_err(|_| Abort::corrupt("claims"))?;
            self.userinfo = userinfo::told(&signed_in.person, &permit.scopes, &claims);
            self.userinfo.extend(permit.roles.claims(permit.profile, &[permit.client.as_str()]));
        }
        Ok(())
    }

    /// Returns the reason no token would be issued.
    #[must_use]
    pub const fn refused(&self) -> Option<&IssueRefused> {
        match &self.explained.outcome {
            Ok(_) => None,
            Err(refused) => Some(refused),
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::client::ClientPatch;
    use crate::session::{self, Amr, SessionSeed};
    use crate::testing::{id, root, vo};
    use crate::token::scene::{Scene, list, uid};
    use crate::{opaque, realm, user};

    fn session_of(scene: &Scene, n: u8) -> LiveSession {
        let hash = opaque::TokenHash::of(&[n]);
        let seed = SessionSeed { hash, amr: vec![Amr::Password], address: None, user_agent: String::new() };
        let begun = scene.store.run(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            let person = user::get(tx, &vo(), uid(n))?.unwrap();
            session::start(tx, &realm, person, &seed, None).map(raft_store_core::TxDecision::Commit)
        });
        begun.unwrap()
    }

    #[test]
    fn a_rehearsal_tells_what_the_endpoints_do() {
        let scene = Scene::plain("openid profile email storage.read:/");
        scene.decided(|tx| registration::add_owner(tx, &vo(), &id("app"), uid(1), &root())).unwrap();
        let (realm, session) = (scene.realm(), session_of(&scene, 1));
        let caller = Caller::session(&session, None, "r");
        let asked = list("openid profile");
        let told = scene.store.look(|view| {
            rehearse(view, &realm, Some(&id("app")), Some(&asked), (&session, &caller)).map(Result::unwrap)
        });
        let told = told.unwrap();
        let real = scene.access("openid profile");
        assert_eq!(Value::Object(told.userinfo), scene.userinfo(&real).unwrap());
        let mut real = scene.claims(&scene.permit("openid profile"));
        real.as_object_mut().unwrap().remove("jti");
        assert_eq!(Value::Object(told.access_token), real);
        assert_eq!(told.id_token["aud"], "app");
        assert!(!told.id_token.contains_key("at_hash") && !told.id_token.contains_key("jti"));
    }

    #[test]
    fn nobody_learns_of_other_peoples_clients() {
        let scene = Scene::plain("openid");
        scene.client("robot", "storage.read:/", ClientPatch::default());
        let (realm, session) = (scene.realm(), session_of(&scene, 1));
        let caller = Caller::session(&session, None, "r");
        let look = |id: Option<&ClientId>| {
            scene.store.look(|view| rehearse(view, &realm, id, None, (&session, &caller)).map(Result::unwrap))
        };
        assert!(look(Some(&id("robot"))).is_err());
        let example = look(None).unwrap();
        assert_eq!(example.access_token["scope"], json!("openid profile email"));
    }
}

//! The test client `robot` and its access tokens.

use raft_store_core::Read;
use woad_identity::audience::Audience;
use woad_identity::client::{AuthMethod, ClientPatch, GrantType, NewClient, Presented, Proof, authenticate};
use woad_identity::keys::KeyCache;
use woad_identity::scope::ScopeList;
use woad_identity::session::Amr;
use woad_identity::token::{Ask, GrantId, Subject, UserSubject, decide, issue};
use woad_identity::{ClientId, UserId, realm};

use crate::{TestRealm, secret, vo};

impl TestRealm {
    /// Creates the client `robot`, which gets tokens for itself and for users, with scopes for reading and
    /// provisioning.
    pub fn robot(&self) {
        let fields = ClientPatch {
            client_name: Some("A robot".into()),
            grant_types: Some(vec!["client_credentials".into(), "authorization_code".into()]),
            redirect_uris: Some(vec!["https://rp.example/cb".into()]),
            scope: Some("openid profile email phone address storage.read:/ scim:read scim:write iam:self.write".into()),
            ..ClientPatch::default()
        };
        self.client("vo", &NewClient { id: ClientId::parse("robot").unwrap(), fields, dynamically_registered: false });
    }

    /// Issues an access token to `robot`, for itself or for a user.
    pub fn token(&self, about: Option<UserId>, scopes: &str, audience: &[&str]) -> String {
        let secret = secret("robot");
        let proof = Proof::Secret(secret.reveal(), AuthMethod::ClientSecretBasic);
        let presented = Presented { client_id: "robot", proof };
        let audience = Audience::choose(&[], audience, &[]).unwrap();
        let scopes = ScopeList::parse(scopes).unwrap();
        let token = self.memory.look(|view| {
            let realm = realm::get(view, &vo())?.unwrap();
            let client = authenticate(view, &vo(), &presented)?.unwrap();
            let (subject, grant) = match about {
                None => (Subject::Client, GrantType::ClientCredentials),
                Some(user) => {
                    let amr = vec![Amr::Password];
                    let (grant, auth_time_ms) = (GrantId([5; 16]), view.now().0);
                    let subject = UserSubject { user, grant, auth_time_ms, amr, groups: None };
                    (Subject::User(subject), GrantType::AuthorizationCode)
                }
            };
            let scopes = Some(&scopes);
            let ask = Ask { client: &client, subject, grant, scopes, audience: &audience, expires_in: None };
            let permit = decide(view, &realm, &ask)?.unwrap();
            let signer = KeyCache::new().signer(view, &vo(), realm.row.access_token_alg()?)?.unwrap();
            Ok(issue(&permit, &signer, [3; 16], None).unwrap().sign(&signer).unwrap())
        });
        token.unwrap()
    }
}

//! The test client `robot` and its access tokens.

use raft_store_core::Read;
use woad_identity::authentication::session::Amr;
use woad_identity::clients::client::{
    AuthMethod, ClientPatch, ClientProof, GrantType, NewClient, PresentedCredentials, authenticate,
};
use woad_identity::realms::realm;
use woad_identity::tokens::audience::Audience;
use woad_identity::tokens::keys::KeyCache;
use woad_identity::tokens::scope::ScopeList;
use woad_identity::tokens::token::{GrantId, IssueTokenRequest, TokenSubject, UserSubject, decide, issue};
use woad_identity::{ClientId, UserId};

use crate::{TestRealm, client_secret, vo};

impl TestRealm {
    /// Creates the client `robot`, which gets tokens for itself and for users, with scopes for reading and
    /// provisioning.
    pub fn insert_robot_client(&self) {
        let fields = ClientPatch {
            client_name: Some("A robot".into()),
            grant_types: Some(vec!["client_credentials".into(), "authorization_code".into()]),
            redirect_uris: Some(vec!["https://rp.example/cb".into()]),
            scope: Some("openid profile email phone address storage.read:/ scim:read scim:write iam:self.write".into()),
            ..ClientPatch::default()
        };
        self.insert_client(
            "vo",
            &NewClient { id: ClientId::parse("robot").unwrap(), fields, dynamically_registered: false },
        );
    }

    /// Issues an access token to `robot`, for itself or for a user.
    pub fn issue_robot_token(&self, subject_user: Option<UserId>, scopes: &str, audience: &[&str]) -> String {
        let secret = client_secret("robot");
        let proof = ClientProof::Secret(secret.reveal(), AuthMethod::ClientSecretBasic);
        let presented = PresentedCredentials { client_id: "robot", proof };
        let audience = Audience::from_params(&[], audience, &[]).unwrap();
        let scopes = ScopeList::parse(scopes).unwrap();
        let token = self.memory_store.with_view(|view| {
            let realm = realm::get(view, &vo())?.unwrap();
            let client = authenticate(view, &vo(), &presented)?.unwrap();
            let (subject, grant) = match subject_user {
                None => (TokenSubject::Client, GrantType::ClientCredentials),
                Some(user) => {
                    let amr = vec![Amr::Password];
                    let grant = GrantId([5; 16]);
                    let auth_time_ms = view.now().0;
                    let subject = UserSubject {
                        upstream_acr: String::new(),
                        user,
                        grant_id: grant,
                        auth_time_ms,
                        amr,
                        group_limit: None,
                    };
                    (TokenSubject::User(subject), GrantType::AuthorizationCode)
                }
            };
            let scopes = Some(&scopes);
            let request = IssueTokenRequest {
                client: &client,
                subject,
                grant_type: grant,
                scopes,
                audience: &audience,
                expires_in: None,
            };
            let permit = decide(view, &realm, &request)?.unwrap();
            let signer = KeyCache::new().signer(view, &vo(), realm.row.access_token_alg()?)?.unwrap();
            Ok(issue(&permit, &signer, [3; 16], None).unwrap().sign(&signer).unwrap())
        });
        token.unwrap()
    }
}

//! Test fixture: a realm with users, groups and a client.

use raft_store_core::Revision;
use serde_json::Value;

use super::{
    GrantId, IdTokenRequest, IssueTokenError, IssueTokenRequest, PreviewRequest, TokenExplanation, TokenPermit,
    TokenSubject, UserSubject, UserinfoDenial,
};
use crate::authentication::session::Amr;
use crate::clients::client::{self, ClientPatch, GrantType};
use crate::ids::{GroupId, UserId};
use crate::realms::realm::NewRealm;
use crate::testing::{START, TestRealm, id, new_realm, root, vo};
use crate::tokens::audience::Audience;
use crate::tokens::custom_claim::{self, ClaimDefinition, ClaimOwner};
use crate::tokens::keys::IdTokenSigner;
use crate::tokens::scope::ScopeList;
use crate::tokens::scope_policy::{
    self, CreatePolicyError, MatchingPolicy, PolicyFields, PolicyId, PolicyRule, UserSelector,
};
use crate::tokens::token;
use crate::users::group::{self, NewGroup};
use crate::users::user::{self, Attribute, Email, Label, NameParts, NewUser, Provenance, UserPatch};

pub(crate) const fn uid(n: u8) -> UserId {
    UserId([n; 16])
}

pub(crate) const fn gid(n: u8) -> GroupId {
    GroupId([n; 16])
}

pub(crate) fn scope_list(text: &str) -> ScopeList {
    ScopeList::parse(text).unwrap()
}

pub(crate) struct TokenFixture(pub(crate) TestRealm);

impl std::ops::Deref for TokenFixture {
    type Target = TestRealm;
    fn deref(&self) -> &TestRealm {
        &self.0
    }
}

impl TokenFixture {
    /// Creates the fixture. Alice (1) is in `cms` (1), `cms/uscms` (2) and `cms/ALARM` (3), of which the last two are
    /// optional. The client `app` holds `scope`, and `storage` introspects.
    pub(crate) fn new(realm: &NewRealm, scope: &str) -> Self {
        let fixture = Self(TestRealm::from_realm(realm));
        fixture.add_user(1, "alice");
        fixture.add_group(1, "cms", None);
        fixture.add_optional_group(2, "uscms", Some(1));
        fixture.add_optional_group(3, "ALARM", Some(1));
        fixture.join(1, 2);
        fixture.join(1, 3);
        fixture.add_interactive_client("app", scope);
        fixture.add_client("storage", scope, ClientPatch { allow_introspection: Some(true), ..ClientPatch::default() });
        fixture
    }

    pub(crate) fn with_default_realm(scope: &str) -> Self {
        Self::new(&new_realm("vo"), scope)
    }

    pub(crate) fn add_interactive_client(&self, name: &str, scope: &str) {
        let grants = [GrantType::AuthorizationCode, GrantType::RefreshToken, GrantType::DeviceCode];
        let grants = grants.map(|grant| grant.name().to_owned()).to_vec();
        let fields = ClientPatch {
            grant_types: Some(grants),
            redirect_uris: Some(vec!["https://app.example.org/cb".into()]),
            ..ClientPatch::default()
        };
        self.add_client(name, scope, fields);
    }

    pub(crate) fn add_user(&self, n: u8, name: &str) {
        let fields = UserPatch {
            user_name: Some(name.into()),
            name: Some(NameParts {
                given: "Alice".into(),
                family: "Ayer".into(),
                middle: "B.".into(),
                ..NameParts::default()
            }),
            emails: Some(vec![Email {
                value: format!("{name}@example.org"),
                primary: true,
                verified: true,
                ..Email::default()
            }]),
            attributes: Some(vec![Attribute { name: "nick".into(), value: "ally".into(), ..Attribute::default() }]),
            assurance: Some(vec!["https://refeds.org/assurance/IAP/medium".into()]),
            locale: Some("en-GB".into()),
            ..UserPatch::default()
        };
        let new = NewUser { id: uid(n), fields, provenance: Provenance::Administrator };
        let realm = self.realm();
        self.transact(|tx| user::create(tx, &realm, &new, None, &root())).unwrap();
    }

    pub(crate) fn add_group(&self, n: u8, name: &str, parent: Option<u8>) {
        self.add_group_with_labels(n, name, parent, Vec::new());
    }

    fn add_optional_group(&self, n: u8, name: &str, parent: Option<u8>) {
        let label = Label { name: "wlcg.optional-group".into(), ..Label::default() };
        self.add_group_with_labels(n, name, parent, vec![label]);
    }

    fn add_group_with_labels(&self, n: u8, name: &str, parent: Option<u8>, labels: Vec<Label>) {
        let new = NewGroup { id: gid(n), name: name.into(), parent: parent.map(gid), labels, ..NewGroup::default() };
        self.transact(|tx| group::create(tx, &vo(), &new, &root())).unwrap();
    }

    pub(crate) fn join(&self, user: u8, group_number: u8) {
        let provenance = Provenance::Administrator;
        self.transact(|tx| group::add_member(tx, &vo(), uid(user), gid(group_number), None, provenance, &root()))
            .unwrap();
    }

    pub(crate) fn remove_member(&self, user: u8, group_number: u8) {
        self.transact(|tx| group::remove_member(tx, &vo(), uid(user), gid(group_number), &root())).unwrap();
    }

    pub(crate) fn add_policy(
        &self,
        rule: PolicyRule,
        matching: MatchingPolicy,
        selector: UserSelector,
        scopes: Option<&[&str]>,
    ) -> Result<PolicyId, CreatePolicyError> {
        let scopes = scopes.map(|scopes| scopes.iter().map(|&scope| scope.to_owned()).collect());
        let fields = PolicyFields {
            description: String::new(),
            rule,
            matching,
            selector,
            attribute: None,
            scopes,
            block_parents: false,
        };
        self.transact(|tx| scope_policy::create(tx, &vo(), &fields, &root())).map(|(id, _)| id)
    }

    pub(crate) fn delete_policy(&self, n: u64) {
        self.transact(|tx| scope_policy::delete(tx, &vo(), PolicyId(n), None, &root())).unwrap();
    }

    /// Defines a claim of the type `list` for access tokens and userinfo.
    pub(crate) fn set_list_claim(&self, owner: &ClaimOwner, name: &str, expression: &str) {
        let destinations = vec!["access_token".into(), "userinfo".into()];
        let definition = ClaimDefinition { expression: expression.into(), value_type: "list".into(), destinations };
        self.transact(|tx| custom_claim::set(tx, &vo(), owner, name, &definition, &root())).unwrap();
    }

    pub(crate) fn explain(&self, app: &str, user: u8, scopes: &str) -> TokenExplanation {
        let realm = self.realm();
        let scopes = scope_list(scopes);
        let explanation = self.store.with_view(|view| {
            let client = client::get(view, &vo(), &id(app))?.unwrap();
            let request = PreviewRequest {
                client: &client,
                user: Some(uid(user)),
                grant_type: GrantType::AuthorizationCode,
                scopes: Some(&scopes),
                expires_in: None,
            };
            let explanation = token::explain(view, &realm, &request)?;
            assert_eq!(explanation.outcome, token::preview_scopes(view, &realm, &request)?);
            Ok(explanation)
        });
        explanation.unwrap()
    }

    /// Returns the token endpoint's decision for a grant with these scopes.
    pub(crate) fn redeem(
        &self,
        app: &str,
        user: u8,
        scopes: &ScopeList,
        grant: GrantType,
    ) -> Result<TokenPermit, IssueTokenError> {
        let realm = self.realm();
        let client = self.authenticate_with_secret(app).unwrap();
        let subject = UserSubject {
            upstream_acr: String::new(),
            user: uid(user),
            grant_id: GrantId([9; 16]),
            auth_time_ms: START.0 - 5_000,
            amr: vec![Amr::Password],
            group_limit: None,
        };
        let request = IssueTokenRequest {
            client: &client,
            subject: TokenSubject::User(subject),
            grant_type: grant,
            scopes: Some(scopes),
            audience: &Audience::default(),
            expires_in: None,
        };
        self.store.with_view(|view| token::decide(view, &realm, &request)).unwrap()
    }

    /// Returns the permit for when Alice grants `app` these scopes.
    pub(crate) fn permit(&self, scopes: &str) -> TokenPermit {
        let granted = self.explain("app", 1, scopes).outcome.unwrap();
        self.redeem("app", 1, &granted, GrantType::AuthorizationCode).unwrap()
    }

    pub(crate) fn claims(&self, permit: &TokenPermit) -> Value {
        serde_json::from_str(&self.claims_text(permit)).unwrap()
    }

    /// Returns the claims of an access token as the text that is signed.
    pub(crate) fn claims_text(&self, permit: &TokenPermit) -> String {
        let prepared = token::issue(permit, &self.signer(), [3; 16], Some(Revision(0x77))).unwrap();
        String::from_utf8(prepared.claims().to_vec()).unwrap()
    }

    pub(crate) fn signer(&self) -> std::sync::Arc<crate::tokens::keys::Signer> {
        let alg = self.realm().row.access_token_alg().unwrap();
        self.store.with_view(|view| self.keys.signer(view, &vo(), alg)).unwrap().unwrap()
    }

    pub(crate) fn id_token_signer(&self) -> IdTokenSigner {
        IdTokenSigner::from_key(self.signer())
    }

    /// Issues an access token for Alice with these scopes.
    pub(crate) fn issue_access_token(&self, scopes: &str) -> String {
        token::issue(&self.permit(scopes), &self.signer(), [3; 16], None).unwrap().sign(&self.signer()).unwrap()
    }

    pub(crate) fn issue_id_token(&self, permit: &TokenPermit) -> String {
        let request = IdTokenRequest { nonce: None, auth_time_requested: false, access_token: "an access token" };
        token::issue_id_token(permit, &request, &self.id_token_signer(), [4; 16]).unwrap()
    }

    pub(crate) fn issue_id_token_with_nonce_and_auth_time(&self, permit: &TokenPermit, nonce: &str) -> String {
        let request = IdTokenRequest { nonce: Some(nonce), auth_time_requested: true, access_token: "an access token" };
        token::issue_id_token(permit, &request, &self.id_token_signer(), [4; 16]).unwrap()
    }

    pub(crate) fn userinfo(&self, text: &str) -> Result<Value, UserinfoDenial> {
        let realm = self.realm();
        let userinfo = self.store.with_view(|view| {
            let token = token::verify(view, &realm, &self.keys, text)?.unwrap();
            token::build_userinfo(view, &realm, &self.keys, &token)
        });
        userinfo.unwrap().map(|userinfo| Value::Object(userinfo.claims))
    }
}

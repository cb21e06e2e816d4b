//! Tests that an explanation always equals the real decision, in ten thousand random cases and for every way to get a
//! token.

use super::testing::{TokenFixture, gid, scope_list, uid};
use super::*;
use crate::clients::client::{self, ClientPatch, GrantType};
use crate::testing::{id, new_realm, root, vo};
use crate::tokens::audience::Audience;
use crate::tokens::scope::ScopeList;
use crate::tokens::scope_policy;
use crate::tokens::scope_policy::{MatchingPolicy, PolicyRule, UserSelector};
use crate::users::user;

const FIXTURES: u64 = 100;
const CASES: u64 = 100;

const HELD_SCOPES: [&str; 12] = [
    "openid",
    "profile",
    "offline_access",
    "compute.read",
    "storage.read:/",
    "storage.read:/a",
    "storage.modify:/a",
    "wlcg.groups",
    "scim:read",
    "iam:admin.write",
    "registration:read",
    "wlcg",
];

const REQUESTED_SCOPES: [&str; 18] = [
    "openid",
    "profile",
    "offline_access",
    "compute.read",
    "compute.write",
    "storage.read:/",
    "storage.read:/a",
    "storage.read:/a/",
    "storage.read:/ab",
    "storage.read:/a/../b",
    "storage.modify:/a/x",
    "wlcg.groups",
    "wlcg.groups:/cms/uscms",
    "wlcg.groups:bad",
    "scim:read",
    "iam:admin.write",
    "registration:read",
    "wlcg",
];

const POLICIES: [(MatchingPolicy, Option<&[&str]>); 6] = [
    (MatchingPolicy::Equal, None),
    (MatchingPolicy::Equal, Some(&["profile", "scim:read", "wlcg.groups"])),
    (MatchingPolicy::Path, Some(&["storage.read:/a"])),
    (MatchingPolicy::Path, Some(&["storage.modify:/"])),
    (MatchingPolicy::Regexp, Some(&["(compute|registration).*"])),
    (MatchingPolicy::Regexp, Some(&["storage\\..*", "wlcg.*"])),
];

/// A random number generator with a fixed seed, so that every run tests the same cases.
struct TestRng(u64);

impl TestRng {
    fn below(&mut self, end: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        usize::try_from(self.0 >> 33).unwrap() % end
    }

    fn sample(&mut self, from: &[&'static str], max: usize) -> Vec<&'static str> {
        (0..self.below(max + 1)).map(|_| from[self.below(from.len())]).collect()
    }
}

fn random_fixture(rng: &mut TestRng) -> TokenFixture {
    let sample_scopes = |rng: &mut TestRng| {
        let mut client_scopes = rng.sample(&HELD_SCOPES, 10);
        client_scopes.push("openid");
        scope_list(&client_scopes.join(" ")).to_string()
    };
    let fixture = TokenFixture::new(&new_realm("vo"), &sample_scopes(rng));
    fixture.add_user(2, "bob");
    fixture.add_user(3, "carol");
    fixture.add_client("robot", &sample_scopes(rng), ClientPatch::default());
    let authority = user::Authority::Administrator;
    fixture.transact(|tx| user::grant_authority(tx, &vo(), uid(2), authority, &root())).unwrap();
    if rng.below(4) == 0 {
        fixture.transact(|tx| user::suspend(tx, &vo(), uid(3), &root())).unwrap();
    }
    if rng.below(2) == 0 {
        fixture.delete_policy(1);
    }
    let selectors = [
        UserSelector::AllUsers,
        UserSelector::Account(uid(1)),
        UserSelector::Group(gid(2)),
        UserSelector::Account(uid(2)),
    ];
    for _ in 0..rng.below(6) {
        let rule = [PolicyRule::Permit, PolicyRule::Deny][rng.below(2)];
        let (matching, scopes) = POLICIES[rng.below(POLICIES.len())];
        // A duplicate policy is rejected, which changes nothing.
        let _ = fixture.add_policy(rule, matching, selectors[rng.below(selectors.len())], scopes);
    }
    fixture
}

/// Returns the scopes and groups that the endpoints issue. For a user, it uses a grant as the authorization endpoint
/// creates it, and then a refresh.
fn issue_through_endpoints(
    fixture: &TokenFixture,
    app: &str,
    user: Option<u8>,
    requested: &ScopeList,
) -> Result<(ScopeList, Vec<String>), IssueTokenError> {
    let Some(user) = user else {
        let realm = fixture.realm();
        let client = fixture.authenticate_with_secret(app).unwrap();
        let request = IssueTokenRequest {
            client: &client,
            subject: TokenSubject::Client,
            grant_type: GrantType::ClientCredentials,
            scopes: Some(requested),
            audience: &Audience::default(),
            expires_in: None,
        };
        let permit = fixture.store.with_view(|view| decide(view, &realm, &request)).unwrap()?;
        return Ok((token_scopes(fixture, &permit), Vec::new()));
    };
    let realm = fixture.realm();
    let granted = fixture.store.with_view(|view| {
        let client = client::get(view, &vo(), &id(app))?.unwrap();
        let request = PreviewRequest {
            client: &client,
            user: Some(uid(user)),
            grant_type: GrantType::AuthorizationCode,
            scopes: Some(requested),
            expires_in: None,
        };
        preview_scopes(view, &realm, &request)
    });
    let granted = granted.unwrap()?;
    let permit = fixture.redeem(app, user, &granted, GrantType::AuthorizationCode)?;
    let refreshed = fixture.redeem(app, user, &granted, GrantType::RefreshToken)?;
    let scopes = token_scopes(fixture, &permit);
    assert_eq!(scopes, token_scopes(fixture, &refreshed), "a refresh changes nothing");
    let groups = fixture.claims(&permit)["wlcg.groups"].as_array().cloned().unwrap_or_default();
    Ok((scopes, groups.iter().map(|group| group.as_str().unwrap().to_owned()).collect()))
}

fn token_scopes(fixture: &TokenFixture, permit: &TokenPermit) -> ScopeList {
    scope_list(fixture.claims(permit)["scope"].as_str().unwrap())
}

fn explain_request(fixture: &TokenFixture, app: &str, user: Option<u8>, requested: &ScopeList) -> TokenExplanation {
    let realm = fixture.realm();
    let explanation = fixture.store.with_view(|view| {
        let client = client::get(view, &vo(), &id(app))?.unwrap();
        let grant = if user.is_some() { GrantType::AuthorizationCode } else { GrantType::ClientCredentials };
        explain(
            view,
            &realm,
            &PreviewRequest {
                client: &client,
                user: user.map(uid),
                grant_type: grant,
                scopes: Some(requested),
                expires_in: None,
            },
        )
    });
    explanation.unwrap()
}

#[test]
fn an_explanation_equals_what_is_issued() {
    let mut rng = TestRng(11);
    let mut issued_count = 0;
    let mut rejected_count = 0;
    let mut dropped = 0;
    for fixture_index in 0..FIXTURES {
        let fixture = random_fixture(&mut rng);
        for case_index in 0..CASES {
            let user = [None, Some(1), Some(1), Some(2), Some(3), Some(77)][rng.below(6)];
            // Use the wrong client in one case of nine: `robot` gets no user tokens, and `app` gets no token for
            // itself.
            let app = if (rng.below(9) == 0) == user.is_some() { "robot" } else { "app" };
            let requested = scope_list(&rng.sample(&REQUESTED_SCOPES, 5).join(" "));
            let reported = explain_request(&fixture, app, user, &requested);
            let issue_result = issue_through_endpoints(&fixture, app, user, &requested);
            let context = format!("world {fixture_index} case {case_index}: {app} {user:?} {requested}");
            assert_eq!(reported.outcome, issue_result.clone().map(|(scopes, _)| scopes), "{context}");
            assert_eq!(reported.groups, issue_result.map_or_default(|(_, groups)| groups), "{context}");

            let client_scopes = fixture
                .store
                .with_view(|view| client::get(view, &vo(), &id(app)))
                .unwrap()
                .unwrap()
                .row
                .scopes()
                .unwrap();
            match &reported.outcome {
                Err(_) => rejected_count += 1,
                Ok(scopes) => {
                    let held_scopes = crate::tokens::scope::HeldScopes::new(&client_scopes, &[]);
                    assert!(scopes.iter().all(|scope| held_scopes.allows(scope)), "{context}");
                    let verdicts =
                        reported.scopes.iter().filter(|scope| matches!(scope.verdict, ScopeVerdict::Granted(_)));
                    let listed: ScopeList = verdicts.map(|verdict| verdict.scope.clone()).collect();
                    assert_eq!(&listed, scopes, "{context}");
                    issued_count += scopes.len();
                    dropped += reported.scopes.len() - scopes.len();
                }
            }
        }
    }
    assert!(
        issued_count > 1_000 && rejected_count > 1_000 && dropped > 500,
        "too few cases of some outcome: {issued_count} {rejected_count} {dropped}"
    );
}

#[test]
fn each_scope_has_a_reason() {
    let fixture = TokenFixture::with_default_realm("openid profile email compute.read scim:read storage.read:/");
    let add_deny_policy = |selectors, scope: &'static str| {
        fixture.add_policy(PolicyRule::Deny, MatchingPolicy::Equal, selectors, Some(&[scope])).unwrap()
    };
    let by_account = add_deny_policy(UserSelector::Account(uid(1)), "profile");
    let by_group = add_deny_policy(UserSelector::Group(gid(2)), "email");
    let reported = fixture.explain("app", 1, "openid profile email compute.read scim:read storage.read:/a");
    assert_eq!(reported.outcome.as_ref().unwrap().to_string(), "openid compute.read storage.read:/a");
    let because: Vec<_> = reported.scopes.iter().map(|scope| (scope.scope.as_str(), &scope.verdict)).collect();
    let policy_decision = |level, policy, rule| scope_policy::ScopePolicyDecision { level, policy, rule };
    let default = ScopeVerdict::Granted(ScopeGrantReason::Policy(policy_decision(
        scope_policy::ScopePolicyLevel::Default,
        scope_policy::PolicyId(1),
        PolicyRule::Permit,
    )));
    let dropped_by_policy = |level, policy| {
        ScopeVerdict::Dropped(ScopeDropReason::Policy(policy_decision(level, policy, PolicyRule::Deny)))
    };
    assert_eq!(
        because,
        [
            ("openid", &ScopeVerdict::Granted(ScopeGrantReason::OpenId)),
            ("profile", &dropped_by_policy(scope_policy::ScopePolicyLevel::Account, by_account)),
            ("email", &dropped_by_policy(scope_policy::ScopePolicyLevel::Group, by_group)),
            ("compute.read", &default),
            ("scim:read", &ScopeVerdict::Dropped(ScopeDropReason::MissingRole)),
            ("storage.read:/a", &default),
        ]
    );

    fixture.delete_policy(1);
    let reported = fixture.explain("app", 1, "openid compute.read offline_access");
    assert_eq!(reported.scopes[1].verdict, ScopeVerdict::Dropped(ScopeDropReason::NoPolicy));
    assert!(matches!(
        &reported.scopes[2].verdict,
        ScopeVerdict::Rejected(crate::tokens::scope::ScopeRequestError::NotAllowed(_))
    ));
    assert!(matches!(reported.outcome, Err(IssueTokenError::Scope(_))));
}

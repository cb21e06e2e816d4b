//! Tests of clients that authenticate with a platform's token.

use serde_json::{Value, json};
use woad_identity::access::Caller;
use woad_identity::clients::client::ASSERTION_TYPE;
use woad_identity::clients::workload::{self, WorkloadIssuer};
use woad_identity::realms::realm;
use woad_test_realm::vo;

use crate::assertion_test::{GRANT, post, register, update_error};
use crate::signing_testing::{ClientKey, merge_json};
use crate::testing::{Fixture, HOST_NAME, NOW_MS, OAuthErrorExt as _, TestResponse};

const NOW: u64 = NOW_MS / 1000;
const KUBERNETES: &str = "https://kubernetes.default.svc";
const ACCOUNT: &str = "system:serviceaccount:batch:runner";

/// A realm that trusts one platform, with the client `job` bound to one of its workloads.
struct Platform {
    fixture: Fixture,
    key: ClientKey,
    issuer: &'static str,
}

impl Platform {
    fn new(issuer: &'static str, claims: &[&str]) -> Self {
        let platform = Self { fixture: Fixture::new(), key: ClientKey::new(), issuer };
        platform.trust("platform", &platform.key, 0);
        let fields = json!({
            "token_endpoint_auth_method": "workload_identity", "workload_issuer": "platform", "workload_claims": claims,
        });
        register(&platform.fixture, "job", &fields);
        platform
    }

    fn kubernetes() -> Self {
        Self::new(KUBERNETES, &[&format!("sub={ACCOUNT}")])
    }

    fn trust(&self, name: &str, key: &ClientKey, max_lifetime_seconds: u32) {
        let fields = WorkloadIssuer {
            issuer: self.issuer.to_owned(),
            jwks: key.jwk.to_string(),
            max_lifetime_seconds,
            ..WorkloadIssuer::default()
        };
        self.fixture.run_operation(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            workload::set(tx, &realm, name, &fields, &Caller::system())
        });
    }

    fn issue(&self, overrides: &Value) -> String {
        let audience = format!("https://{HOST_NAME}");
        let claims = json!({"iss": self.issuer, "sub": ACCOUNT, "aud": [audience], "iat": NOW, "exp": NOW + 3607});
        self.key.sign(&json!({"alg": "ES256", "kid": "one"}), &merge_json(claims, overrides))
    }

    async fn present(&self, client: &str, token: &str) -> TestResponse {
        let form =
            format!("{GRANT}&client_id={client}&client_assertion_type={ASSERTION_TYPE}&client_assertion={token}");
        post(&self.fixture, "/token", &form).await
    }

    async fn status(&self, overrides: &Value) -> u16 {
        self.present("job", &self.issue(overrides)).await.status
    }
}

#[tokio::test]
async fn kubernetes_token_without_jti_works_twice_and_writes_nothing() {
    let platform = Platform::kubernetes();
    let token = platform.issue(&json!({}));
    // The first token of a day records the client's last use.
    let first = platform.present("job", &token).await;
    let revision = platform.fixture.revision();
    let second = platform.present("job", &format!("{token}%0A")).await;
    assert_eq!((first.status, second.status, platform.fixture.revision()), (200, 200, revision));
    assert_ne!(first.json()["access_token"], second.json()["access_token"]);
}

#[tokio::test]
async fn subject_unlike_the_client_id_is_accepted_only_for_the_bound_client() {
    let platform = Platform::kubernetes();
    let token = platform.issue(&json!({}));
    let tokens = platform.present("job", &token).await.json();
    assert_eq!(platform.fixture.introspect(tokens["access_token"].as_str().unwrap()).await["sub"], "job");
    assert_eq!(platform.present("reader", &token).await.status, 401);
    assert!(platform.present("", &token).await.text.contains("client_id is required"));
    assert_eq!(post(&platform.fixture, "/token", &format!("{GRANT}&client_id=job")).await.status, 401);
}

#[tokio::test]
async fn pinned_github_ids_match_both_forms_of_the_subject() {
    let pins = ["repository_owner_id=123", "repository_id=456", "ref=refs/heads/main"];
    let platform = Platform::new("https://token.actions.githubusercontent.com", &pins);
    let job = json!({"repository_owner_id": "123", "repository_id": "456", "ref": "refs/heads/main"});
    for (overrides, status) in [
        (json!({"sub": "repo:org/name:ref:refs/heads/main"}), 200),
        (json!({"sub": "repo:org@123/name@456:ref:refs/heads/main"}), 200),
        (json!({"sub": "repo:org/name:ref:refs/heads/main", "repository_id": "4567"}), 401),
        (json!({"ref": "refs/pull/7/merge"}), 401),
        (json!({"ref": ["refs/heads/main"]}), 401),
        (json!({"ref": null}), 401),
    ] {
        assert_eq!(platform.status(&merge_json(job.clone(), &overrides)).await, status, "{overrides}");
    }
}

#[tokio::test]
async fn long_gitlab_job_needs_a_longer_maximum_lifetime() {
    let platform = Platform::new("https://gitlab.example.org", &["project_id=20", "ref_protected=true", "runner_id=7"]);
    let job = json!({"project_id": "20", "ref_protected": "true", "runner_id": 7, "exp": NOW + 10_800});
    assert!(platform.present("job", &platform.issue(&job)).await.text.contains("maximum of 3600 seconds"));
    platform.trust("platform", &platform.key, 10_800);
    assert_eq!(platform.status(&job).await, 200);
}

#[tokio::test]
async fn invalid_tokens_are_rejected_and_only_the_bound_workload_learns_why() {
    let platform = Platform::kubernetes();
    for (overrides, message) in [
        (json!({"sub": format!("{ACCOUNT}2")}), "Bad client credentials"),
        (json!({"iss": format!("{KUBERNETES}/")}), "Bad client credentials"),
        (json!({"aud": KUBERNETES}), "aud must include"),
        (json!({"exp": null}), "needs aud and exp"),
        (json!({"exp": NOW - 60}), "expired"),
        (json!({"nbf": NOW + 61}), "in the future"),
        (json!({"iat": null, "exp": u64::MAX}), "lifetime exceeds"),
    ] {
        let response = platform.present("job", &platform.issue(&overrides)).await;
        assert_eq!(response.error(), (401, "invalid_client".to_owned()), "{overrides}");
        assert!(response.text.contains(message), "{overrides}: {}", response.text);
    }
}

#[tokio::test]
async fn another_cluster_with_the_same_issuer_url_is_rejected() {
    let platform = Platform::kubernetes();
    platform.trust("staging", &platform.key, 0);
    platform.trust("platform", &ClientKey::new(), 0);
    assert_eq!(platform.status(&json!({})).await, 401);
}

#[tokio::test]
async fn binding_must_identify_one_workload() {
    let Platform { fixture, .. } = Platform::kubernetes();
    for (fields, expected) in [
        (json!({"workload_claims": []}), "identify one workload"),
        (json!({"workload_claims": ["ref=refs/heads/main"]}), "identify one workload"),
        (json!({"workload_claims": ["sub="]}), "CLAIM=VALUE"),
        (json!({"workload_claims": ["sub=a", "sub=b"]}), "different claim"),
        (json!({"workload_claims": ["sub=repo:org/*"]}), "wildcard"),
        (json!({"workload_issuer": "missing"}), "name of a workload issuer"),
        (json!({"workload_issuer": ""}), "is required"),
    ] {
        let message = update_error(&fixture, "job", &fields);
        assert!(message.contains(expected), "{fields}: {message}");
    }
}

//! Tests of what users can see of their own data, and what their clients can see of it.

use serde_json::json;
use woad_identity::Caller;
use woad_identity::clients::client::ClientPatch;
use woad_identity::users::user::{self, CertificateIdentity, NewCertificate, Provenance};
use woad_test_realm::vo;

use crate::testing::{Fixture, MIRA, TestCaller};

#[tokio::test]
async fn client_sees_only_user_data_covered_by_its_scopes() {
    let fixture = Fixture::new();
    let scope = Some("openid profile scim:read iam:self.write".into());
    fixture.patch_client("robot", &ClientPatch { scope, ..ClientPatch::default() });
    let account = format!("/iam/account/{MIRA}");
    let rest = ["labels", "attributes", "authorities", "managed-groups", "clients"];
    let mut rest: Vec<String> = rest.iter().map(|name| format!("{account}/{name}")).collect();
    rest.extend(["/iam/me/authorities", "/iam/account/me/clients", "/iam/api/approved"].map(str::to_owned));
    let groups = [format!("{account}/groups"), "/iam/account/me/groups".to_owned()];
    for (scopes, sees_groups, sees_rest) in
        [("openid", false, false), ("openid profile", true, false), ("openid iam:self.write", true, true)]
    {
        for (paths, sees) in [(&groups[..], sees_groups), (&rest, sees_rest)] {
            for path in paths {
                let response = fixture.send(TestCaller::UserToken(MIRA, scopes), "GET", path, &[], "").await;
                assert_eq!(response.status, if sees { 200 } else { 403 }, "{path} with {scopes}: {}", response.text);
            }
        }
    }
}

#[tokio::test]
async fn group_request_list_is_empty_without_requests() {
    let fixture = Fixture::new();
    let empty = json!({ "totalResults": 0, "itemsPerPage": 0, "startIndex": 1, "Resources": [] });
    let caller = TestCaller::UserToken(MIRA, "openid");
    let listed = fixture.send(caller, "GET", "/iam/group_requests?status=PENDING&username=mira", &[], "").await;
    assert_eq!((listed.status, listed.json()), (200, empty));
    assert_eq!(fixture.get("/registration/list/pending").await, json!([]));
    let info = fixture.send(caller, "GET", "/actuator/info", &[], "").await.json();
    assert_eq!(info["build"]["version"], woad_http::VERSION);
}

#[tokio::test]
async fn users_unlink_their_own_certificates() {
    let fixture = Fixture::new();
    for subject in ["CN=Mira,C=IT", "CN=Other,C=IT"] {
        let identity = CertificateIdentity::from_names(subject, "CN=CA,C=IT").unwrap();
        let new = NewCertificate { identity, label: String::new(), primary: false };
        let provenance = Provenance::Administrator;
        fixture.run_operation(|tx| user::add_certificate(tx, &vo(), MIRA, &new, provenance, &Caller::system()));
    }
    let caller = TestCaller::UserToken(MIRA, "openid iam:self.write");
    let unlink = async |query: &str| {
        let path = format!("/iam/account-linking/X509?{query}");
        fixture.send(caller, "DELETE", &path, &[], "").await.status
    };
    let count_certificates = || fixture.read_as_system(|reader| Ok(reader.user(MIRA)?.unwrap().row.certificates.len()));
    assert_eq!(unlink("").await, 400);
    for (query, remaining_count) in [
        ("certificateSubject=CN%3DMira,C%3DIT&certificateIssuer=CN%3DElse,C%3DIT", 2),
        ("certificateSubject=CN%3DMira,C%3DIT&certificateIssuer=CN%3DCA,C%3DIT", 1),
        ("certificateSubject=CN%3DMira,C%3DIT", 1),
        ("certificateSubject=CN%3DOther,C%3DIT", 0),
    ] {
        assert_eq!((unlink(query).await, count_certificates()), (204, remaining_count), "{query}");
    }
}

//! Checks the data that releases store from 0.3 on: roles, policies, second factors, the SAML key, and the exported
//! configuration.

use std::time::{SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_test_authenticator::AuthenticatorApp;
use woad_tests::{Browser, HttpsEndpoint, Node};

use crate::compatibility::check_compatible;
use crate::facts::ReleaseFacts;
use crate::{SINCE_0_3, read_text, release_dir, woadctl};

impl ReleaseFacts {
    /// Runs all these checks, on [the day of the recording](Self::recording_day_offset). `clock_offset` is the offset
    /// of the node's clock.
    pub(crate) async fn check_0_3_features(
        &self,
        node: &Node,
        endpoint: &HttpsEndpoint,
        clock_offset: i64,
    ) -> Result<()> {
        if !SINCE_0_3.contains(&self.release) {
            return Ok(());
        }
        self.check_0_3_records(node).await?;
        self.check_policy_decisions(endpoint).await?;
        self.check_second_factors(endpoint, clock_offset).await?;
        let metadata = endpoint.get("/saml/idp/metadata").await?.expect_status(200)?.body;
        let recorded = read_text(self.release, "saml-idp-metadata.xml")?;
        let certificate = recorded.split("X509Certificate>").nth(1).context("no certificate")?;
        ensure!(metadata.contains(certificate), "the SAML key has changed: {metadata}");
        let file = release_dir(self.release).join("realm.yaml");
        let applied =
            woadctl(node, &["config", "apply", &self.get_string("/realm")?, "--file", &file.to_string_lossy()])?;
        ensure!(applied == "nothing to change\n", "{applied}");
        Ok(())
    }

    async fn check_0_3_records(&self, node: &Node) -> Result<()> {
        let realm = self.get_string("/realm")?;
        let show = async |path: &str| node.admin.get_json(&format!("/v1/realms/{realm}/{path}")).await;
        for (path, record) in [
            ("receivers", json!({ "id": "crm", "url": "https://127.0.0.1:9/hook", "events": ["user.erase"] })),
            (
                "reviews",
                json!({ "name": "Yearly", "group": "atlas", "state": "open", "ends_ms": 1_827_705_600_000_u64 }),
            ),
            (
                "organisations",
                json!({ "group": "institute", "domains": ["institute.example"], "identity_manager": "campus" }),
            ),
            ("invitations", json!({ "email": "fay@example.org", "groups": ["atlas"] })),
            ("roles", json!({ "role": "auditor", "group_name": "atlas/production", "ends_ms": 2_398_464_000_000_u64 })),
        ] {
            check_compatible(&show(path).await?, &json!({ path: [record] }), path)?;
        }
        let report = show("reports/access?user=alice").await?;
        let rows = report["rows"].as_array().context("no rows")?;
        let roles =
            rows.iter().filter(|row| row[3] == "role").filter_map(|row| row[4].as_str()?.strip_prefix("webapp/"));
        ensure!(roles.collect::<Value>() == self.values["roles_of_alice_at_webapp"], "{report}");
        Ok(())
    }

    async fn check_policy_decisions(&self, endpoint: &HttpsEndpoint) -> Result<()> {
        let token = endpoint.obtain_token(&self.client("service")?).await?;
        for expected in self.values["decisions_of_service"].as_array().context("no decisions")? {
            let evaluation = json!({
                "subject": { "type": "user", "id": expected["user"] },
                "action": { "name": expected["action"] },
                "resource": { "type": "file", "id": "1" },
            });
            let request =
                endpoint.request(http::Method::POST, "/access/v1/evaluation").bearer_auth(&token).json(&evaluation);
            let response = endpoint.send(request).await?.expect_status(200)?.json()?;
            ensure!(response["decision"] == expected["decision"], "{expected}: {response}");
        }
        Ok(())
    }

    async fn check_second_factors(&self, endpoint: &HttpsEndpoint, clock_offset: i64) -> Result<()> {
        let application = self.application()?;
        let erin = self.user("erin")?;
        let issuer = self.get_string("/issuer")?;
        for field in ["code", "recovery"] {
            let mut browser = Browser::for_node(endpoint, issuer.trim_end_matches('/'));
            let page = application.run_authorization_flow(&mut browser, &erin, "openid").await?;
            let proof = if field == "code" {
                let now = SystemTime::now().duration_since(UNIX_EPOCH)?.as_secs().saturating_add_signed(clock_offset);
                AuthenticatorApp::new(&self.get_string("/erin/totp_seed")?).code_at(now)
            } else {
                self.get_string("/erin/recovery_code")?
            };
            let page = browser.submit(&page.form(field)?.with(field, &proof)).await?;
            application.extract_code(&browser.approve_consent(page).await?).context(field)?;
        }
        Ok(())
    }
}

//! Checks the data that releases store from 0.3 on: roles, policies, second factors, the SAML key, and the exported
//! configuration.

use std::time::{SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_test_authenticator::App;
use woad_tests::{Browser, Endpoint, Node};

use crate::facts::Facts;
use crate::holds::holds;
use crate::{SINCE_0_3, folder, text, woadctl};

impl Facts {
    /// Runs all these checks, on [the day of the recording](Self::its_day). `clock_offset` is the offset of the node's
    /// clock.
    pub(crate) async fn has_what_0_3_added(&self, node: &Node, at: &Endpoint, clock_offset: i64) -> Result<()> {
        if !SINCE_0_3.contains(&self.release) {
            return Ok(());
        }
        self.has_records(node).await?;
        self.decides(at).await?;
        self.accepts_second_factors(at, clock_offset).await?;
        let metadata = at.get("/saml/idp/metadata").await?.expect(200)?.body;
        let then = text(self.release, "saml-idp-metadata.xml")?;
        let certificate = then.split("X509Certificate>").nth(1).context("no certificate")?;
        ensure!(metadata.contains(certificate), "the SAML key has changed: {metadata}");
        let file = folder(self.release).join("realm.yaml");
        let applied = woadctl(node, &["config", "apply", &self.text("/realm")?, "--file", &file.to_string_lossy()])?;
        ensure!(applied == "nothing to change\n", "{applied}");
        Ok(())
    }

    async fn has_records(&self, node: &Node) -> Result<()> {
        let realm = self.text("/realm")?;
        let show = async |path: &str| node.admin.show(&format!("/v1/realms/{realm}/{path}")).await;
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
            holds(&show(path).await?, &json!({ path: [record] }), path)?;
        }
        let report = show("reports/access?user=alice").await?;
        let rows = report["rows"].as_array().context("no rows")?;
        let roles =
            rows.iter().filter(|row| row[3] == "role").filter_map(|row| row[4].as_str()?.strip_prefix("webapp/"));
        ensure!(roles.collect::<Value>() == self.facts["roles_of_alice_at_webapp"], "{report}");
        Ok(())
    }

    async fn decides(&self, at: &Endpoint) -> Result<()> {
        let token = at.token(&self.client("service")?).await?;
        for expected in self.facts["decisions_of_service"].as_array().context("no decisions")? {
            let question = json!({
                "subject": { "type": "user", "id": expected["user"] },
                "action": { "name": expected["action"] },
                "resource": { "type": "file", "id": "1" },
            });
            let request = at.request(http::Method::POST, "/access/v1/evaluation").bearer_auth(&token).json(&question);
            let answer = at.send(request).await?.expect(200)?.json()?;
            ensure!(answer["decision"] == expected["decision"], "{expected}: {answer}");
        }
        Ok(())
    }

    async fn accepts_second_factors(&self, at: &Endpoint, clock_offset: i64) -> Result<()> {
        let (application, erin, issuer) = (self.application()?, self.person("erin")?, self.text("/issuer")?);
        for field in ["code", "recovery"] {
            let mut browser = Browser::at(at, issuer.trim_end_matches('/'));
            let page = application.visit(&mut browser, &erin, "openid").await?;
            let proof = if field == "code" {
                let now = SystemTime::now().duration_since(UNIX_EPOCH)?.as_secs().saturating_add_signed(clock_offset);
                App::new(&self.text("/erin/totp_seed")?).code_at(now)
            } else {
                self.text("/erin/recovery_code")?
            };
            let page = browser.submit(&page.form(field)?.with(field, &proof)).await?;
            application.code_in(&browser.approve(page).await?).context(field)?;
        }
        Ok(())
    }
}

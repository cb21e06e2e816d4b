//! Checks what must still work with a release's data, as recorded in that release's directory.

use std::process::Command;
use std::time::{SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use woad_tests::{Browser, Client, ClientType, HttpsEndpoint, Node, TestApplication, TestUser};

use crate::compatibility::check_compatible;
use crate::{read_json, read_text, woadctl};

/// The files with a release's recorded responses, each with its request path relative to the realm.
const RECORDED_RESPONSES: [(&str, &str); 6] = [
    ("realm.json", ""),
    ("clients.json", "/clients"),
    ("policies.json", "/scope-policies"),
    ("scopes.json", "/scopes"),
    ("exchange.json", "/exchange-policies"),
    ("vos.json", "/vos"),
];

/// The date on the clock of the node under test.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NodeDate {
    /// The day on which the release's data was recorded.
    RecordingDay,
    Today,
}

pub(crate) struct ReleaseFacts {
    pub(crate) release: &'static str,
    pub(crate) values: Value,
}

impl ReleaseFacts {
    pub(crate) fn load(release: &'static str) -> Result<Self> {
        Ok(Self { release, values: read_json(release, "facts.json")? })
    }

    pub(crate) fn get_string(&self, target: &str) -> Result<String> {
        self.values.pointer(target).and_then(Value::as_str).map(str::to_owned).with_context(|| format!("no {target}"))
    }

    pub(crate) fn client(&self, id: &str) -> Result<Client> {
        Ok(Client { id: id.to_owned(), secret: self.get_string(&format!("/clients/{id}"))? })
    }

    pub(crate) fn application(&self) -> Result<TestApplication> {
        Ok(TestApplication::from_client(
            self.client("webapp")?,
            &self.get_string("/redirect_uri")?,
            ClientType::Confidential,
        ))
    }

    pub(crate) fn user(&self, user_name: &str) -> Result<TestUser> {
        Ok(TestUser { id: String::new(), user_name: user_name.to_owned(), password: self.get_string("/password")? })
    }

    /// Returns the clock offset, in seconds, to the last minute of the day on which the data was recorded, or zero if
    /// that is still today. Refresh tokens expire after a year, and unused clients after a day.
    pub(crate) fn recording_day_offset(&self) -> Result<i64> {
        let last_minute = format!("{} 23:59 UTC", self.get_string("/made")?);
        let date = Command::new("date").args(["+%s", "-d", &last_minute]).output()?;
        let recorded: i64 = String::from_utf8(date.stdout)?.trim().parse().context(last_minute)?;
        let now = i64::try_from(SystemTime::now().duration_since(UNIX_EPOCH)?.as_secs())?;
        Ok((recorded - now).min(0))
    }

    /// Checks token issuance, sign-in and revocation.
    pub(crate) async fn check_authentication(&self, target: &HttpsEndpoint) -> Result<()> {
        let service = self.client("service")?;
        let token = target.obtain_token(&service).await?;
        ensure!(
            target.introspect(&service, &token).await?.active() == Some(true),
            "the client's own token must be active"
        );
        let application = self.application()?;
        let issuer = self.get_string("/issuer")?;
        let mut browser = Browser::for_node(target, issuer.trim_end_matches('/'));
        application.sign_in(&mut browser, target, &self.user("alice")?, "openid profile offline_access").await?;
        for suspended in self.values.get("suspended").and_then(Value::as_array).context("no suspended user")? {
            let carol = self.user(suspended.as_str().context("a name")?)?;
            let mut browser = Browser::for_node(target, issuer.trim_end_matches('/'));
            let page = application.run_authorization_flow(&mut browser, &carol, "openid").await?;
            ensure!(page.has_input("password"), "a suspended user signed in");
        }
        let revoked = application.refresh(target, &self.get_string("/revoked_refresh_token_of_bob")?).await?;
        ensure!(revoked.error() == "invalid_grant", "a revoked refresh token works again: {revoked:?}");
        Ok(())
    }

    /// Checks the credentials that are valid only on [the day of the recording](Self::recording_day_offset).
    pub(crate) async fn check_expiring_credentials(&self, target: &HttpsEndpoint) -> Result<()> {
        self.application()?.refresh(target, &self.get_string("/refresh_token_of_alice")?).await?.expect_status(200)?;
        if let Ok(exchanged) = self.get_string("/exchanged_refresh_token_of_alice") {
            let broker = TestApplication::from_client(self.client("broker")?, "", ClientType::Confidential);
            broker.refresh(target, &exchanged).await?.expect_status(200).context("refreshing an exchanged token")?;
        }
        if let Ok(registered) = self.get_string("/registered_client/client_id") {
            let token = self.get_string("/registered_client/registration_access_token")?;
            target
                .get_with_bearer(&format!("/iam/api/client-registration/{registered}"), &token)
                .await?
                .expect_status(200)?;
        }
        Ok(())
    }

    /// Checks that all records match the release's own responses. Dynamically registered clients exist only on [the day
    /// of the recording](Self::recording_day_offset).
    pub(crate) async fn check_records(&self, node: &Node, target: &HttpsEndpoint, date: NodeDate) -> Result<()> {
        let release = self.release;
        let realm = self.get_string("/realm")?;
        let parse_lines =
            |text: &str| -> Result<Vec<Value>> { text.lines().map(|line| Ok(serde_json::from_str(line)?)).collect() };
        let exported = parse_lines(&woadctl(node, &["export", "--realm", &realm, "--file", "-"])?)?;
        check_compatible(
            &Value::Array(exported),
            &Value::Array(parse_lines(&read_text(release, "export.jsonl")?)?),
            "export",
        )?;
        for (file, path) in RECORDED_RESPONSES {
            // Release 0.1 recorded fewer responses.
            let Ok(mut recorded) = read_json(release, file) else { continue };
            if let Some(clients) =
                recorded.get_mut("clients").and_then(Value::as_array_mut).filter(|_| date != NodeDate::RecordingDay)
            {
                clients.retain(|client| client.get("dynamically_registered") != Some(&Value::Bool(true)));
            }
            check_compatible(&node.admin.get_json(&format!("/v1/realms/{realm}{path}")).await?, &recorded, file)?;
        }
        let discovery = ("surface/openid-configuration.json", "/.well-known/openid-configuration");
        for (file, path) in [("jwks.json", "/jwk"), discovery] {
            check_compatible(&target.get(path).await?.expect_status(200)?.json()?, &read_json(release, file)?, path)?;
        }
        Ok(())
    }
}

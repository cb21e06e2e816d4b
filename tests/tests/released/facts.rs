//! Checks what must still work with a release's data, as recorded in that release's directory.

use std::process::Command;
use std::time::{SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use woad_tests::{Application, Browser, Client, Endpoint, Kind, Node, Person};

use crate::holds::holds;
use crate::{json, text, woadctl};

/// The files with a release's recorded responses, each with its request path relative to the realm.
const ANSWERS: [(&str, &str); 6] = [
    ("realm.json", ""),
    ("clients.json", "/clients"),
    ("policies.json", "/scope-policies"),
    ("scopes.json", "/scopes"),
    ("exchange.json", "/exchange-policies"),
    ("vos.json", "/vos"),
];

pub(crate) struct Facts {
    pub(crate) release: &'static str,
    pub(crate) facts: Value,
}

impl Facts {
    pub(crate) fn of(release: &'static str) -> Result<Self> {
        Ok(Self { release, facts: json(release, "facts.json")? })
    }

    pub(crate) fn text(&self, at: &str) -> Result<String> {
        self.facts.pointer(at).and_then(Value::as_str).map(str::to_owned).with_context(|| format!("no {at}"))
    }

    pub(crate) fn client(&self, id: &str) -> Result<Client> {
        Ok(Client { id: id.to_owned(), secret: self.text(&format!("/clients/{id}"))? })
    }

    pub(crate) fn application(&self) -> Result<Application> {
        Ok(Application::of(self.client("webapp")?, &self.text("/redirect_uri")?, Kind::Confidential))
    }

    pub(crate) fn person(&self, user_name: &str) -> Result<Person> {
        Ok(Person { id: String::new(), user_name: user_name.to_owned(), password: self.text("/password")? })
    }

    /// Returns the clock offset, in seconds, to the last minute of the day on which the data was recorded, or zero if
    /// that is still today. Refresh tokens expire after a year, and unused clients after a day.
    pub(crate) fn its_day(&self) -> Result<i64> {
        let last_minute = format!("{} 23:59 UTC", self.text("/made")?);
        let date = Command::new("date").args(["+%s", "-d", &last_minute]).output()?;
        let then: i64 = String::from_utf8(date.stdout)?.trim().parse().context(last_minute)?;
        let now = i64::try_from(SystemTime::now().duration_since(UNIX_EPOCH)?.as_secs())?;
        Ok((then - now).min(0))
    }

    /// Checks token issuance, sign-in and revocation.
    pub(crate) async fn serves(&self, at: &Endpoint) -> Result<()> {
        let service = self.client("service")?;
        let token = at.token(&service).await?;
        ensure!(at.introspect(&service, &token).await?.active() == Some(true), "its own token is active");
        let application = self.application()?;
        let issuer = self.text("/issuer")?;
        let mut browser = Browser::at(at, issuer.trim_end_matches('/'));
        application.sign_in(&mut browser, at, &self.person("alice")?, "openid profile offline_access").await?;
        for suspended in self.facts.get("suspended").and_then(Value::as_array).context("no suspended")? {
            let carol = self.person(suspended.as_str().context("a name")?)?;
            let mut browser = Browser::at(at, issuer.trim_end_matches('/'));
            let page = application.visit(&mut browser, &carol, "openid").await?;
            ensure!(page.asks_for("password"), "a suspended person signed in");
        }
        let revoked = application.refresh(at, &self.text("/revoked_refresh_token_of_bob")?).await?;
        ensure!(revoked.error() == "invalid_grant", "a revoked refresh token works again: {revoked:?}");
        Ok(())
    }

    /// Checks the credentials that are valid only on [the day of the recording](Self::its_day).
    pub(crate) async fn serves_what_ends(&self, at: &Endpoint) -> Result<()> {
        self.application()?.refresh(at, &self.text("/refresh_token_of_alice")?).await?.expect(200)?;
        if let Ok(exchanged) = self.text("/exchanged_refresh_token_of_alice") {
            let broker = Application::of(self.client("broker")?, "", Kind::Confidential);
            broker.refresh(at, &exchanged).await?.expect(200).context("a token from an exchange")?;
        }
        if let Ok(registered) = self.text("/registered_client/client_id") {
            let token = self.text("/registered_client/registration_access_token")?;
            at.get_as(&format!("/iam/api/client-registration/{registered}"), &token).await?.expect(200)?;
        }
        Ok(())
    }

    /// Checks that all records match the release's own responses. Dynamically registered clients exist only on [the day
    /// of the recording](Self::its_day).
    pub(crate) async fn has_everything(&self, node: &Node, at: &Endpoint, is_its_day: bool) -> Result<()> {
        let (release, realm) = (self.release, self.text("/realm")?);
        let lines =
            |text: &str| -> Result<Vec<Value>> { text.lines().map(|line| Ok(serde_json::from_str(line)?)).collect() };
        let exported = lines(&woadctl(node, &["export", "--realm", &realm, "--file", "-"])?)?;
        holds(&Value::Array(exported), &Value::Array(lines(&text(release, "export.jsonl")?)?), "export")?;
        for (file, path) in ANSWERS {
            // Release 0.1 recorded fewer responses.
            let Ok(mut then) = json(release, file) else { continue };
            if let Some(clients) = then.get_mut("clients").and_then(Value::as_array_mut).filter(|_| !is_its_day) {
                clients.retain(|client| client.get("dynamically_registered") != Some(&Value::Bool(true)));
            }
            holds(&node.admin.show(&format!("/v1/realms/{realm}{path}")).await?, &then, file)?;
        }
        let discovery = ("surface/openid-configuration.json", "/.well-known/openid-configuration");
        for (file, path) in [("jwks.json", "/jwk"), discovery] {
            holds(&at.get(path).await?.expect(200)?.json()?, &json(release, file)?, path)?;
        }
        Ok(())
    }
}

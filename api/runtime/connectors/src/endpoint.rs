//! Queries the web service that supplies a user's groups and attributes and can also verify passwords.

use std::time::Duration;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use http::StatusCode;
use serde_json::{Map, Value};
use tokio::time::timeout;
use url::form_urlencoded::Serializer;
use woad_identity_sources::endpoint::Told;
use woad_identity_sources::{Claims, Kind, Person, Said, setting};
use woad_outgoing::Answer;
use zeroize::Zeroizing;

use crate::fault::Fault;
use crate::remote::{Https, Remote};

/// The timeout of a request. It is short because token issuance waits for it.
const LONGEST: Duration = Duration::from_secs(2);

fn refused(answer: &Answer) -> Fault {
    Fault::Answer(format!("the endpoint responded with {}", answer.status))
}

fn read<T: serde::de::DeserializeOwned>(answer: &Answer) -> Result<T, Fault> {
    let wrong = r#"the endpoint's answer is not {"groups": [{"name": "…"}], "authorizations": {"…": ["…"]}}"#;
    serde_json::from_slice(&answer.body).map_err(|_| Fault::Answer(wrong.to_owned()))
}

impl Remote {
    async fn endpoint(&self, url: &str, form: &str) -> Result<Answer, Fault> {
        let source = self.source();
        let authorization =
            Zeroizing::new(match (source.text(setting::ENDPOINT_USER), source.secret(setting::ENDPOINT_PASSWORD)) {
                ("", "") => String::new(),
                (user, password) => format!("Basic {}", BASE64_STANDARD.encode(format!("{user}:{password}"))),
            });
        let request =
            Https { url, authorization: &authorization, form, identity: source.secret(setting::ENDPOINT_IDENTITY) };
        timeout(LONGEST, self.https(request)).await.map_err(|_| Fault::Timeout)?
    }

    async fn endpoint_about(&self, userid: &str) -> Result<Answer, Fault> {
        let base = self.source().text(setting::ENDPOINT);
        let query = Serializer::new(String::new()).append_pair("userid", userid).finish();
        self.endpoint(&format!("{base}{}{query}", if base.contains('?') { '&' } else { '?' }), "").await
    }

    /// Checks that the endpoint is reachable and accepts our credentials.
    pub(crate) async fn try_endpoint(&self) -> Result<(), Fault> {
        let answer = self.endpoint_about("woad-connection-test").await?;
        match answer.status {
            StatusCode::OK => read::<Told>(&answer).map(drop),
            StatusCode::NOT_FOUND => Ok(()),
            _ => Err(refused(&answer)),
        }
    }

    /// Returns whether the endpoint has reassigned the user's name to a user with a different ID. A user who was moved
    /// to this source by name has no external ID yet.
    fn is_about_another_user(&self, answer: &Answer, person: &Person) -> Result<bool, Fault> {
        let (source, claims) = (self.source(), Claims::of_json(&read(answer)?));
        let id = source.words(setting::ID_FROM).find_map(|name| claims.first(name));
        Ok(source.kind == Kind::Endpoint
            && !person.external_id.is_empty()
            && id.is_some_and(|id| id != person.external_id))
    }

    /// Adds a user's groups and attributes from the source's endpoint, if it has one. Returns false if the endpoint
    /// does not know the user.
    pub(crate) async fn complete(&self, person: &mut Person) -> Result<bool, Fault> {
        if !self.source().has_endpoint() || !person.active {
            return Ok(true);
        }
        // Many providers let users choose their user name, so a user could claim another user's name.
        let userid = if self.source().kind.is_provider() { &person.external_id } else { &person.login };
        let answer = self.endpoint_about(userid).await?;
        match answer.status {
            StatusCode::OK if self.is_about_another_user(&answer, person)? => return Ok(false),
            StatusCode::OK => self.mapping.add(person, &read(&answer)?),
            StatusCode::NOT_FOUND => return Ok(false),
            _ => return Err(refused(&answer)),
        }
        Ok(true)
    }

    /// Verifies a user name and password at the endpoint and returns the user, or `None` if the endpoint rejects them.
    pub(crate) async fn by_password(&self, login: &str, password: &str) -> Result<Option<Person>, Fault> {
        let form = Zeroizing::new(
            Serializer::new(String::new()).extend_pairs([("userid", login), ("password", password)]).finish(),
        );
        let answer = self.endpoint(self.source().text(setting::ENDPOINT), &form).await?;
        match answer.status {
            StatusCode::OK => {}
            StatusCode::FORBIDDEN | StatusCode::NOT_FOUND => return Ok(None),
            _ => return Err(refused(&answer)),
        }
        let mut claims: Map<String, Value> = read(&answer)?;
        claims.entry("userid").or_insert_with(|| login.into());
        let said = Said { claims: Claims::of_json(&claims), ..Said::default() };
        let mut person = self.mapping.person(&said).map_err(|why| Fault::Answer(why.to_string()))?;
        self.mapping.add(&mut person, &read(&answer)?);
        Ok(Some(person))
    }
}

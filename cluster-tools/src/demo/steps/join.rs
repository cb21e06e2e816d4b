//! Demo step: a user submits a registration request on one node, confirms it by email on another, and is approved on
//! the third.

use std::fmt;
use std::time::Instant;

use reqwest::{RequestBuilder, StatusCode};
use serde_json::{Value, json};
use woad_admin_api::Object;
use woad_admin_api::outbox;
use woad_admin_api::realm::{self, UpdateRealm};

use super::{Credentials, Loaded};
use crate::admin::Call;
use crate::demo::fault::Fault;
use crate::demo::oauth::no_answer;
use crate::demo::report::Report;
use crate::demo::site::Site;
use crate::demo::world::World;
use crate::table::list;

const CREATE: &str = "POST /registration/create";
const CONFIRM: &str = "POST /registration/verify";
const APPROVE: &str = "POST /registration/approve";
const ADDRESS: &str = "cleo@example.org";

pub(super) async fn run(
    world: &World,
    credentials: &Credentials,
    loaded: &Loaded,
    report: &Report,
) -> Result<(), Fault> {
    let roles = world.roles().await?;
    let (form, mailbox, desk) = (&roles.first, &roles.second, &roles.leader);
    let settings = json!({ "registration": "approval" }).as_object().cloned().map(Object);
    let open = UpdateRealm { settings, ..UpdateRealm::default() };
    desk.admin(Call::send(&realm::UPDATE, &[&credentials.realm], &open)).await?;

    let cleo = json!({
        "username": "cleo", "givenname": "Cleo", "familyname": "Park", "email": ADDRESS,
        "notes": "I join the shift crew.",
    });
    let request = form.client.post(format!("{}/registration/create", form.url)).json(&cleo);
    let applied = answered(form, CREATE, request, StatusCode::OK, "NEW", report).await?;
    let id = applied.get("uuid").and_then(Value::as_str).unwrap_or_default().to_owned();

    let question = mail(mailbox, report).await?;
    let secret = question.text.lines().find_map(|line| Some(line.split_once("/register/confirm/")?.1));
    let secret = secret.ok_or_else(|| Fault::NotHeld("the email has no confirmation link".to_owned()))?;
    let request = mailbox.client.post(format!("{}/registration/verify", mailbox.url)).form(&[("token", secret)]);
    answered(mailbox, CONFIRM, request, StatusCode::SEE_OTHER, "", report).await?;

    let request = desk.client.post(format!("{}/registration/approve/{id}", desk.url)).bearer_auth(&loaded.admin_token);
    answered(desk, APPROVE, request, StatusCode::OK, "APPROVED", report).await?;
    report.told(&format!(
        "Cleo registered on node {}, confirmed her email address on node {}, and was approved on node {}.",
        form.number, mailbox.number, desk.number
    ));
    let welcome = mail(desk, report).await?;
    report.told(&format!(
        "The demo has no mail server: woadctl mail list and mail show display her emails, {question} and {welcome}."
    ));
    Ok(())
}

/// Sends a request, and checks the response's HTTP status and registration status.
async fn answered(
    site: &Site,
    what: &'static str,
    request: RequestBuilder,
    wanted: StatusCode,
    state: &str,
    report: &Report,
) -> Result<Value, Fault> {
    let started = Instant::now();
    let response = request.send().await.map_err(|error| no_answer(site, what, &error))?;
    let status = response.status();
    let body = response.bytes().await.map_err(|error| no_answer(site, what, &error))?;
    let answer: Value = serde_json::from_slice(&body).unwrap_or_default();
    let told = answer.get("status").and_then(Value::as_str).unwrap_or_default();
    if status != wanted || told != state {
        let error = answer.get("error").and_then(Value::as_str).unwrap_or(told);
        return Err(Fault::Answer { number: site.number, what, seen: format!("{} {error}", status.as_u16()) });
    }
    report.exchange(site, what, &format!("{} {told}", status.as_u16()), started.elapsed());
    Ok(answer)
}

/// The subject and text of an email in the outbox.
struct Mail {
    subject: String,
    text: String,
}

impl fmt::Display for Mail {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "\"{}\"", self.subject)
    }
}

/// Fetches the latest email to Cleo from the outbox, where it stays because the demo has no mail server.
async fn mail(site: &Site, report: &Report) -> Result<Mail, Fault> {
    let started = Instant::now();
    let newest = site.admin(Call::ask(&outbox::LIST, &[]).with("kind", "mail")).await?;
    let hers = list(&newest, "messages").iter().find(|mail| mail.get("to").is_some_and(|to| to == ADDRESS));
    let id = hers.and_then(|mail| mail.get("id")?.as_str());
    let id = id.ok_or_else(|| Fault::NotHeld(format!("there is no email to {ADDRESS}")))?;
    let mail = site.admin(Call::ask(&outbox::SHOW, &[id])).await?;
    let part = |name: &str| mail.pointer(name).and_then(Value::as_str).unwrap_or_default().to_owned();
    let mail = Mail { subject: part("/mail/subject"), text: part("/mail/text") };
    report.exchange(site, "GET /v1/cluster/messages", &mail.to_string(), started.elapsed());
    Ok(mail)
}

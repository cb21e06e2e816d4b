//! Demo step: a user submits a registration request on one node, confirms it by email on another, and is approved on
//! the third.

use std::time::Instant;

use reqwest::{RequestBuilder, StatusCode};
use serde_json::{Value, json};
use woad_admin_api::JsonObject;
use woad_admin_api::realm::{self, UpdateRealmRequest};

use super::{DemoCredentials, SeededRealm};
use crate::admin::ApiCall;
use crate::demo::cluster::DemoCluster;
use crate::demo::error::DemoError;
use crate::demo::node::DemoNode;
use crate::demo::oauth::no_response_error;
use crate::demo::reporter::Reporter;

const CREATE_REQUEST: &str = "POST /registration/create";
const CONFIRM_REQUEST: &str = "POST /registration/verify";
const APPROVE_REQUEST: &str = "POST /registration/approve";
const APPLICANT_EMAIL: &str = "cleo@example.org";

pub(super) async fn run(
    cluster: &DemoCluster,
    credentials: &DemoCredentials,
    seeded: &SeededRealm,
    reporter: &Reporter,
) -> Result<(), DemoError> {
    let roles = cluster.fetch_roles().await?;
    let form_node = &roles.first_follower;
    let confirm_node = &roles.second_follower;
    let approve_node = &roles.leader;
    let settings = json!({ "registration": "approval" }).as_object().cloned().map(JsonObject);
    let update = UpdateRealmRequest { settings, ..UpdateRealmRequest::default() };
    approve_node.call_admin(ApiCall::with_body(&realm::UPDATE, &[&credentials.realm], &update)).await?;

    let cleo = json!({
        "username": "cleo", "givenname": "Cleo", "familyname": "Park", "email": APPLICANT_EMAIL,
        "notes": "I join the shift crew.",
    });
    let id = submit_and_confirm(cluster, form_node, confirm_node, &cleo, reporter).await?;
    let request = approve_node
        .client
        .post(format!("{}/registration/approve/{id}", approve_node.url))
        .bearer_auth(&seeded.admin_token);
    send_and_check(approve_node, APPROVE_REQUEST, request, StatusCode::OK, "APPROVED", reporter).await?;
    reporter.print_result(&format!(
        "Cleo registered on node {}, confirmed her email address on node {}, and was approved on node {}.",
        form_node.number, confirm_node.number, approve_node.number
    ));
    reporter.print_result(&format!("The demo saves all emails in {}", cluster.mail_server.dir.display()));
    Ok(())
}

/// Submits a registration request and confirms its email address. Returns the request's ID.
pub(super) async fn submit_and_confirm(
    cluster: &DemoCluster,
    form_node: &DemoNode,
    confirm_node: &DemoNode,
    applicant: &Value,
    reporter: &Reporter,
) -> Result<String, DemoError> {
    let request = form_node.client.post(format!("{}/registration/create", form_node.url)).json(applicant);
    let registration = send_and_check(form_node, CREATE_REQUEST, request, StatusCode::OK, "NEW", reporter).await?;
    let id = registration.get("uuid").and_then(Value::as_str).unwrap_or_default().to_owned();

    let address = applicant.get("email").and_then(Value::as_str).unwrap_or_default();
    let secret = cluster.mail_server.wait_for_link(address, "/register/confirm/").await?;
    let request =
        confirm_node.client.post(format!("{}/registration/verify", confirm_node.url)).form(&[("token", secret)]);
    send_and_check(confirm_node, CONFIRM_REQUEST, request, StatusCode::SEE_OTHER, "", reporter).await?;

    Ok(id)
}

/// Sends a request, and checks the response's HTTP status and registration status.
async fn send_and_check(
    node: &DemoNode,
    request_label: &'static str,
    request: RequestBuilder,
    expected_status: StatusCode,
    expected_state: &str,
    reporter: &Reporter,
) -> Result<Value, DemoError> {
    let started = Instant::now();
    let response = request.send().await.map_err(|error| no_response_error(node, request_label, &error))?;
    let status = response.status();
    let body = response.bytes().await.map_err(|error| no_response_error(node, request_label, &error))?;
    let json: Value = serde_json::from_slice(&body).unwrap_or_default();
    let actual_state = json.get("status").and_then(Value::as_str).unwrap_or_default();
    if status != expected_status || actual_state != expected_state {
        let error = json.get("error").and_then(Value::as_str).unwrap_or(actual_state);
        return Err(DemoError::UnexpectedResponse {
            number: node.number,
            request: request_label,
            detail: format!("{} {error}", status.as_u16()),
        });
    }
    reporter.print_request(node, request_label, &format!("{} {actual_state}", status.as_u16()), started.elapsed());
    Ok(json)
}

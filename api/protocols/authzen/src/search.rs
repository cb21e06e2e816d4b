//! `POST /access/v1/search/subject` and `/search/action`.

use std::time::{Duration, Instant};

use axum::response::Response;
use serde::Deserialize;
use serde_json::{Value, json};
use woad_http::{Problem, Services, WorkPacer};
use woad_identity::UserId;

use crate::call::{AccessCall, bad_request};
use crate::engine_cache::with_engine;
use crate::request::{PartialEvaluation, USER, require_field};

/// The maximum number of users in one page.
const MAX_RESULTS: usize = 1_000;
/// After this time a page is returned with the users found so far and a token for the next page.
const MAX_PAGE_DURATION: Duration = Duration::from_secs(2);

#[derive(Default, Deserialize)]
struct PageParameters {
    token: Option<String>,
    limit: Option<usize>,
}

/// An evaluation to run for every user.
#[derive(Deserialize)]
pub(crate) struct SearchSubjectsRequest {
    #[serde(flatten)]
    parts: PartialEvaluation,
    page: Option<PageParameters>,
}

pub(crate) async fn search_subjects(services: Services, call: AccessCall<SearchSubjectsRequest>) -> Response {
    let AccessCall { requester, request, body, request_id_echo: echo, .. } = call;
    let search = async {
        let (subject, evaluation) = body.parts.into_complete()?;
        let page = body.page.unwrap_or_default();
        let token = page.token.filter(|token| !token.is_empty()).map(|token| UserId::parse(&token));
        let mut after =
            token.transpose().map_err(|_| bad_request("page.token is not the next_token of an earlier page"))?;
        let limit = page.limit.filter(|limit| *limit != 0).unwrap_or(MAX_RESULTS).min(MAX_RESULTS);
        let started = Instant::now();
        let mut pace = WorkPacer::default();
        let mut found = Vec::new();
        let mut has_more = subject.kind == USER;
        while has_more {
            let remaining = limit - found.len();
            let step = with_engine(&services, &requester, &request, |view, engine| {
                requester.search_subjects(view, engine, &evaluation, after, remaining)
            });
            let (users, next) = step.await?.unwrap_or_default();
            found.extend(users);
            after = next;
            has_more = after.is_some() && found.len() < limit && started.elapsed() < MAX_PAGE_DURATION;
            pace.pause().await;
        }
        let next = after.filter(|_| subject.kind == USER).map_or_default(|after| after.to_string());
        let results: Vec<Value> = found.iter().map(|id| json!({ "type": USER, "id": id })).collect();
        Ok::<_, Problem>(json!({ "page": { "next_token": next, "count": results.len() }, "results": results }))
    };
    echo.respond(search.await)
}

pub(crate) async fn search_actions(services: Services, call: AccessCall<PartialEvaluation>) -> Response {
    let AccessCall { requester, request, body, request_id_echo: echo, .. } = call;
    let search = async {
        let user = require_field(body.subject, "subject")?.into_user_id()?;
        let resource = require_field(body.resource, "resource")?;
        let context = body.context.unwrap_or_default();
        let actions = with_engine(&services, &requester, &request, |view, engine| {
            user.as_ref()
                .map_or(Ok(Vec::new()), |user| requester.search_actions(view, engine, user, &resource, &context))
        });
        let results: Vec<Value> =
            actions.await?.unwrap_or_default().iter().map(|name| json!({ "name": name })).collect();
        Ok::<_, Problem>(json!({ "results": results }))
    };
    echo.respond(search.await)
}

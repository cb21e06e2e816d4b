//! `POST /access/v1/search/subject` and `/search/action`.

use std::time::{Duration, Instant};

use axum::response::Response;
use serde::Deserialize;
use serde_json::{Value, json};
use woad_http::{Pace, Problem, Services};
use woad_identity::UserId;

use crate::call::{AccessCall, bad};
use crate::engines::with_engine;
use crate::request::{Parts, USER, required};

/// The maximum number of users in one page.
const MAX_RESULTS: usize = 1_000;
/// After this time a page is returned with the users found so far and a token for the next page.
const LONGEST: Duration = Duration::from_secs(2);

#[derive(Default, Deserialize)]
struct Page {
    token: Option<String>,
    limit: Option<usize>,
}

/// An evaluation to run for every user.
#[derive(Deserialize)]
pub(crate) struct Search {
    #[serde(flatten)]
    parts: Parts,
    page: Option<Page>,
}

pub(crate) async fn subjects(services: Services, call: AccessCall<Search>) -> Response {
    let AccessCall { asker, request, body, echo, .. } = call;
    let search = async {
        let ((subject, question), page) = (body.parts.whole()?, body.page.unwrap_or_default());
        let token = page.token.filter(|token| !token.is_empty()).map(|token| UserId::parse(&token));
        let mut after = token.transpose().map_err(|_| bad("page.token is not the next_token of an earlier page"))?;
        let limit = page.limit.filter(|limit| *limit != 0).unwrap_or(MAX_RESULTS).min(MAX_RESULTS);
        let (began, mut pace, mut found) = (Instant::now(), Pace::default(), Vec::new());
        let mut more = subject.kind == USER;
        while more {
            let room = limit - found.len();
            let step = with_engine(&services, (&asker, &request), |view, engine| {
                asker.people(view, (engine, &question), after, room)
            });
            let (people, next) = step.await?.unwrap_or_default();
            found.extend(people);
            after = next;
            more = after.is_some() && found.len() < limit && began.elapsed() < LONGEST;
            pace.rest().await;
        }
        let next = after.filter(|_| subject.kind == USER).map(|after| after.to_string()).unwrap_or_default();
        let results: Vec<Value> = found.iter().map(|id| json!({ "type": USER, "id": id })).collect();
        Ok::<_, Problem>(json!({ "page": { "next_token": next, "count": results.len() }, "results": results }))
    };
    echo.answer(search.await)
}

pub(crate) async fn actions(services: Services, call: AccessCall<Parts>) -> Response {
    let AccessCall { asker, request, body, echo, .. } = call;
    let search = async {
        let (person, resource) = (required(body.subject, "subject")?.person()?, required(body.resource, "resource")?);
        let context = body.context.unwrap_or_default();
        let found = with_engine(&services, (&asker, &request), |view, engine| {
            person.as_ref().map_or(Ok(Vec::new()), |person| asker.actions(view, engine, person, (&resource, &context)))
        });
        let results: Vec<Value> = found.await?.unwrap_or_default().iter().map(|name| json!({ "name": name })).collect();
        Ok::<_, Problem>(json!({ "results": results }))
    };
    echo.answer(search.await)
}

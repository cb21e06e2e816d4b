//! Fills [pickers](woad_ui::picker) with labels and search results, and serves `GET /picker` for their script.

mod client_roles;
mod lookup;
mod search;

#[cfg(test)]
mod tests;

use askama::Template;
use axum::response::Response;
use http::{Method, StatusCode};
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Route, Services};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputKind};
use woad_ui::page;
use woad_ui::picker::{PickerKind, PickerMatches, requested_search, split_values};

pub(crate) use lookup::{find_client_name, find_group, find_user, role_label};

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![Route::get("/picker", show_matches)]
}

#[derive(Template)]
#[template(path = "picker_matches.html")]
struct MatchList {
    lang: Lang,
    found: PickerMatches,
}

async fn show_matches(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let kind =
        PickerKind::from_name(request.query_param("kind")).ok_or_else(|| request.page.fail(PageErrorKind::NotFound))?;
    let found =
        search::find_matches(&request, kind, request.query_param("application"), request.query_param("search")).await?;
    Ok(page::render(StatusCode::OK, &MatchList { lang: request.lang(), found }))
}

/// Adds labels and search results to the pickers among these inputs, whose values must already be set.
pub(crate) async fn populate(request: &AuthenticatedRequest, inputs: &mut [FormInput]) -> Result<(), PageError> {
    let call = &request.page.call;
    let submitted = if call.parts.method == Method::POST { &call.form } else { &call.query };
    for input in inputs {
        if input.has_too_many_chips() {
            continue;
        }
        let InputKind::Picker(state) = &mut input.kind else { continue };
        let kind = state.kind;
        let mut values: Vec<&str> = split_values(&input.value).collect();
        if !state.application.is_empty() {
            state.labels = client_roles::find(request, &state.application, "").await?;
        } else if !values.is_empty() {
            state.labels = request.read(|view| lookup::find_labels(request, view, kind, &values)).await?;
        }
        // Typed text is the last value. Unless it is an exact name, it returns to the search field.
        // A stored value stays selected even if this user may not see its label.
        let stored = input.original_value.as_deref().unwrap_or_default();
        let is_known = |value: &str| {
            state.labels.iter().any(|label| label.value == value) || split_values(stored).any(|other| other == value)
        };
        let is_unresolved = |value: &mut &str| submitted.has(&input.id) && !is_known(value);
        if let Some(text) = requested_search(submitted, &input.id).or_else(|| values.pop_if(is_unresolved)) {
            state.matches = Some(search::find_matches(request, kind, &state.application, text).await?);
            text.clone_into(&mut state.search);
            input.value = values.join("\n");
        }
    }
    Ok(())
}

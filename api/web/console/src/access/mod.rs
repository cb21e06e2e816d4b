//! Access control pages: scope policies shown as sentences, scopes, token exchange policies and the explanation of
//! scope decisions; also client roles, Cedar policies, event subscriptions and organisations.

mod app_policies;
mod app_role;
mod app_roles;
mod exchange;
mod exchanges;
mod find;
mod list;
mod organisations;
mod policies;
mod receivers;
mod rule;
mod rule_delete;
mod rule_form;
mod scope;
mod scopes;
mod sentence;
mod sheet;
mod why;
mod words;

#[cfg(test)]
mod tests;

use woad_http::{Route, Services};

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/access", policies::show),
        Route::get("/access/rules/new", rule::show_new),
        Route::post("/access/rules/new", rule::create),
        Route::get("/access/rules/{id}", rule::show),
        Route::post("/access/rules/{id}", rule::change),
        Route::get("/access/scopes", scopes::show),
        Route::get("/access/scopes/new", scope::show_new),
        Route::post("/access/scopes/new", scope::create),
        Route::get("/access/scopes/{scope}", scope::show),
        Route::post("/access/scopes/{scope}", scope::change),
        Route::get("/access/exchange", exchanges::show),
        Route::get("/access/exchange/new", exchange::show_new),
        Route::post("/access/exchange/new", exchange::create),
        Route::get("/access/exchange/{id}", exchange::show),
        Route::post("/access/exchange/{id}", exchange::delete),
        Route::get("/access/why", why::show),
        Route::get("/access/roles", app_roles::show),
        Route::post("/access/roles", app_roles::submit),
        Route::get("/access/role", app_role::show),
        Route::post("/access/role", app_role::submit),
        Route::get("/access/policies", app_policies::show),
        Route::post("/access/policies", app_policies::submit),
        Route::get("/access/receivers", receivers::show),
        Route::post("/access/receivers", receivers::submit),
        Route::get("/access/organisations", organisations::show),
        Route::post("/access/organisations", organisations::submit),
    ]
}

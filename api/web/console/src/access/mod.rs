//! Access control pages: scope policies shown as sentences, scopes, token exchange policies and the explanation of
//! scope decisions; also application roles, Cedar policies, sign-in rules and hooks.

mod application_role;
mod application_roles;
mod cedar;
mod decision;
mod detail;
mod exchange_policies;
mod exchange_policy;
mod explain;
mod hook;
mod hooks;
mod html;
mod list;
mod policy_text;
mod role_assignment;
mod role_definition;
mod role_holders;
pub(crate) mod role_list;
mod scope;
mod scope_policies;
mod scope_policy_delete;
mod scope_policy_edit;
mod scope_policy_form;
mod scope_usage;
mod scopes;
mod sign_in_rules;
pub(crate) mod tabs;

#[cfg(test)]
mod extensions_test;
#[cfg(test)]
mod limits_test;
#[cfg(test)]
mod tests;

use woad_http::{Route, Services};

pub(crate) use explain::denial_message;

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/access", scope_policies::show),
        Route::get("/access/rules/new", scope_policy_edit::show_new),
        Route::post("/access/rules/new", scope_policy_edit::create),
        Route::get("/access/rules/{id}", scope_policy_edit::show),
        Route::post("/access/rules/{id}", scope_policy_edit::update),
        Route::get("/access/scopes", scopes::show),
        Route::get("/access/scopes/new", scope::show_new),
        Route::post("/access/scopes/new", scope::create),
        Route::get("/access/scopes/{scope}", scope::show),
        Route::post("/access/scopes/{scope}", scope::update),
        Route::get("/access/exchange", exchange_policies::show),
        Route::get("/access/exchange/new", exchange_policy::show_new),
        Route::post("/access/exchange/new", exchange_policy::create),
        Route::get("/access/exchange/{id}", exchange_policy::show),
        Route::post("/access/exchange/{id}", exchange_policy::delete),
        Route::get("/access/why", explain::show),
        Route::get("/access/roles", application_roles::show),
        Route::post("/access/roles", application_roles::submit),
        Route::get("/access/role", application_role::show),
        Route::post("/access/role", application_role::submit),
        Route::get("/access/policies", cedar::editor::show),
        Route::post("/access/policies", cedar::save::submit),
        Route::get("/access/policies/try", cedar::trial::show),
        Route::get("/access/sign-in-rules", sign_in_rules::show),
        Route::post("/access/sign-in-rules", sign_in_rules::submit),
        Route::get("/access/hooks", hooks::show),
        Route::get("/access/hook", hook::show),
        Route::post("/access/hook", hook::submit),
    ]
}

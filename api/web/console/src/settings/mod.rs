//! `/settings`: how the organisation is called and looks, how people join, stay and leave, what they sign, and what mails say.
//!
//! Each group of settings says in a sentence what it does now, and is changed on a page of its own. Whose a setting is, the domain
//! says (`RealmPatch::right`): what is the operator's, administrators read here.

mod change;
mod letters;
mod logo;
mod mail;
mod mails;
mod now;
mod profile;
mod rules;
mod rules_form;
mod setting;
mod sheet;
mod show;

#[cfg(test)]
mod tests;

use woad_http::{Route, Services};

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/settings", show::show),
        Route::post("/settings/logo", logo::submit),
        Route::get("/settings/rules", rules::show),
        Route::post("/settings/rules", rules::submit),
        Route::get("/settings/mails", mails::show),
        Route::get("/settings/mails/{letter}/{language}", mail::show),
        Route::post("/settings/mails/{letter}/{language}", mail::submit),
        Route::get("/settings/{sheet}", change::show),
        Route::post("/settings/{sheet}", change::submit),
    ]
}

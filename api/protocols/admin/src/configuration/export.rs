//! Exports a configuration section, one page at a time.

use raft_store_core::{Freshness, View};
use woad_admin_api::configuration::{Page, Section};
use woad_http::Problem;
use woad_identity::access::Right;
use woad_identity::step;

use super::item::{Asking, Outcome};
use super::section;
use crate::call::not_found;

pub(super) async fn page(asking: &Asking, section: &str, after: Option<&str>) -> Result<Page, Problem> {
    let section = Section::by_name(section).ok_or_else(|| not_found("section", "no-such-section"))?;
    let read = |view: &View<'_>| -> Outcome<Page> {
        asking.may(view, Right::ReadRealm)?;
        let (names, next) = section::names(view, asking, section, after)?;
        let mut page = Page { next, position: view.audit_head(asking.realm.as_str())?.count, ..Page::default() };
        for name in names {
            let item = section::read(view, asking, section, &name)?;
            page.items.extend(item.map(|item| (name, item.fields)));
        }
        Ok(page)
    };
    asking
        .services
        .store
        .view(&asking.request, Freshness::Linearizable, |view| step::answered(read(view)))
        .await?
        .answer
}

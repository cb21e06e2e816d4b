//! The table of a subscription's recent deliveries.

use woad_events::DeliveryView;
use woad_ui::i18n::Lang;
use woad_ui::time_format;

use crate::panel::{PanelPart, build_table};

pub(super) fn build_parts(lang: Lang, deliveries: &[DeliveryView]) -> Vec<PanelPart> {
    if deliveries.is_empty() {
        return Vec::new();
    }
    let build_row = |delivery: &DeliveryView| {
        let result = match delivery.result.as_str() {
            "accepted" => "subscriptions-accepted",
            "rejected" => "subscriptions-rejected",
            _ => "subscriptions-failed",
        };
        vec![
            time_format::format_date_time(lang, delivery.sent_ms).text.into(),
            delivery.position.to_string().into(),
            delivery.event.as_str().into(),
            lang.text(result).into(),
            delivery.response.as_str().into(),
        ]
    };
    let columns =
        ["subscriptions-sent", "subscriptions-position", "subscriptions-event", "panel-state", "column-answer"];
    let mut parts = vec![PanelPart::Heading(lang.text("subscriptions-deliveries"))];
    parts.extend(build_table(lang, &columns, deliveries.iter().map(build_row)));
    parts
}

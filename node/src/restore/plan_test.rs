use super::*;
use crate::backup::testing::{create_target_with, key_ring};

#[tokio::test]
async fn partly_saved_second_is_restored_as_far_as_possible_with_a_notice() {
    let incarnation = create_target_with(&[(10, 1_000)], &[(11, 30, 3_200)]).await;
    let summary = |until: Option<RestorePoint>| {
        let mut out = Vec::new();
        build_plan(&incarnation, until, &key_ring()).unwrap().write_summary(&mut out).unwrap();
        String::from_utf8(out).unwrap()
    };
    let message = "log entry 30, at 1970-01-01 00:00:03Z: any later entries in the same second were not saved";
    let partial_summary = summary(Some(RestorePoint::Time(3_999)));
    assert!(partial_summary.contains(message), "{partial_summary}");
    for restore_point in [None, Some(RestorePoint::Time(2_999)), Some(RestorePoint::Index(30))] {
        assert!(!summary(restore_point).contains("not saved"), "{restore_point:?}");
    }
    assert!(matches!(
        build_plan(&incarnation, Some(RestorePoint::Time(4_999)), &key_ring()),
        Err(ReplayPlanError::TooLate { index: 30, .. })
    ));
}

//! What a replay does only on [ordered links](crate::Settings::has_ordered_links).

use super::{Message, ROUND_US, Replayer, RunEnded, lane};
use crate::settings::MAX_DELIVERIES;

impl Replayer<'_> {
    /// Delivers the messages of the first boots, and all that follow from them.
    pub(super) fn deliver_boot_messages(&mut self) -> Result<(), RunEnded> {
        for index in 0..usize::from(MAX_DELIVERIES) {
            let Some(message) = self.sent.get(index) else { break };
            self.now_us = self.now_us.max(message.sent_us + ROUND_US);
            self.deliver(index, None)?;
        }
        Ok(())
    }

    /// The late message can't arrive after a later one of its link.
    pub(super) fn lose_if_overtaken(&mut self, arriving: Message) {
        let is_overtaken = |late: &mut Message| {
            self.settings.has_ordered_links && (late.from, late.to) == (arriving.from, arriving.to)
        };
        if let Some(late) = self.late.take_if(is_overtaken) {
            self.record.trace.lost(self.now_us, lane(late.from), late.id, "lost");
        }
    }
}

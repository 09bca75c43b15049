package dev.torc.cluster.runtime.effect;

import dev.torc.cluster.network.message.PeerMessage;
import java.util.ArrayList;
import java.util.List;

/** Reverses {@link Bundles#of}. Only the order between different destinations can differ. */
public final class SingleEffects {
  private SingleEffects() {}

  public static List<Effect> of(List<Effect> effects) {
    var apart = new ArrayList<Effect>(effects.size());
    for (var effect : effects) {
      if (effect instanceof Effect.Send send && send.message() instanceof PeerMessage.Together together) {
        together.parts().forEach(part -> apart.add(new Effect.Send(send.to(), part)));
      } else if (effect instanceof Effect.Answer answer && answer.message() instanceof PeerMessage.Together together) {
        together.parts().forEach(part -> apart.add(new Effect.Answer(answer.origin(), part)));
      } else {
        apart.add(effect);
      }
    }
    return apart;
  }
}

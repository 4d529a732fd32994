package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BasicDeserializerFactory;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BasicSerializerFactory;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Registers a mapper's serializers and deserializers again, because the latest ones win in Jackson.
 */
final class OwnCodecsFirst extends SimpleModule {

  private static final long serialVersionUID = 1L;

  private final ObjectMapper own;

  OwnCodecsFirst(ObjectMapper own) {
    super("themis-own-codecs");
    this.own = own;
  }

  @Override
  public void setupModule(SetupContext context) {
    if (own.getSerializerFactory() instanceof BasicSerializerFactory factory) {
      reversed(factory.getFactoryConfig().serializers()).forEach(context::addSerializers);
    }
    if (own.getDeserializationContext().getFactory() instanceof BasicDeserializerFactory factory) {
      reversed(factory.getFactoryConfig().deserializers()).forEach(context::addDeserializers);
    }
  }

  private static <T> Iterable<T> reversed(Iterable<T> latestFirst) {
    Deque<T> earliestFirst = new ArrayDeque<>();
    latestFirst.forEach(earliestFirst::addFirst);
    return earliestFirst;
  }
}

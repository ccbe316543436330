// A broker on jspurefix, another implementation of FIX 4.4: node server.cjs PORT. Market orders are filled in two parts, limit orders
// work until they are cancelled, orders of 13 are refused.
require('reflect-metadata')
const { AsciiSession, MsgType, SessionLauncher, JsFixWinstonLogFactory, WinstonLogger } = require('jspurefix')

const orders = new Map()
let executions = 0

class Broker extends AsciiSession {
  constructor(config) {
    super(config)
    this.logReceivedMsgs = false
  }

  onLogon() { return true }
  onReady() {}
  onStopped() {}
  onDecoded() {}
  onEncoded() {}

  onApplicationMsg(type, view) {
    const message = view.toObject()
    const handle = {
      [MsgType.NewOrderSingle]: () => this.place(message),
      [MsgType.OrderCancelRequest]: () => this.cancel(message),
      [MsgType.OrderStatusRequest]: () => this.tell(message.ClOrdID),
      [MsgType.OrderMassStatusRequest]: () => this.tellAll(message.MassStatusReqID)
    }[type]
    if (handle) handle()
  }

  report(order, type, more = {}) {
    const open = order.status === '0' || order.status === '1'
    this.send(MsgType.ExecutionReport, {
      OrderID: order.venue, ClOrdID: order.id, ExecID: `X${++executions}`, ExecType: type, OrdStatus: order.status,
      Instrument: { Symbol: order.symbol }, Side: order.side, OrderQtyData: { OrderQty: order.quantity },
      LeavesQty: open ? order.quantity - order.filled : 0, CumQty: order.filled, AvgPx: 0, TransactTime: new Date(), ...more
    })
  }

  place(message) {
    const quantity = message.OrderQtyData.OrderQty
    const order = {
      id: message.ClOrdID, venue: `J${orders.size + 1}`, symbol: message.Instrument.Symbol, side: message.Side, quantity, filled: 0,
      status: quantity === 13 ? '8' : '0'
    }
    if (order.status === '8') return this.report(order, '8', { OrdRejReason: 0, Text: 'not thirteen' })
    orders.set(order.id, order)
    this.report(order, '0')
    if (message.OrdType !== '1') return
    for (const part of [Math.floor(quantity / 2), Math.ceil(quantity / 2)]) {
      order.filled += part
      order.status = order.filled === quantity ? '2' : '1'
      this.report(order, 'F', { LastQty: part, LastPx: 10.25 })
    }
  }

  cancel(message) {
    const order = orders.get(message.OrigClOrdID)
    if (!order || order.status !== '0') {
      return this.send(MsgType.OrderCancelReject, {
        OrderID: order ? order.venue : 'NONE', ClOrdID: message.ClOrdID, OrigClOrdID: message.OrigClOrdID,
        OrdStatus: order ? order.status : '8', CxlRejResponseTo: '1', CxlRejReason: order ? 0 : 1, Text: 'too late'
      })
    }
    order.status = '4'
    this.report(order, '4', { ClOrdID: message.ClOrdID, OrigClOrdID: message.OrigClOrdID })
  }

  tell(id) {
    const unknown = { id, venue: 'NONE', symbol: 'SPY', side: '1', quantity: 0, filled: 0, status: '8' }
    const order = orders.get(id)
    this.report(order || unknown, 'I', order ? {} : { OrdRejReason: 5 })
  }

  tellAll(request) {
    const open = [...orders.values()].filter(order => order.status === '0')
    for (const order of open) this.report(order, 'I', { MassStatusReqID: request, TotNumReports: open.length })
  }
}

class Launcher extends SessionLauncher {
  constructor(port) {
    const quiet = new JsFixWinstonLogFactory(WinstonLogger.consoleOptions('error'))
    super(null, {
      application: {
        type: 'acceptor', name: 'broker', protocol: 'ascii', dictionary: 'data/FIX44.xml', tcp: { host: '127.0.0.1', port }
      },
      EncryptMethod: 0, ResetSeqNumFlag: false, HeartBtInt: 30, SenderCompId: 'BROKER', TargetCompID: 'CLIENT', BeginString: 'FIX.4.4'
    }, quiet)
  }

  makeFactory() { return { makeSession: config => new Broker(config) } }
}

new Launcher(Number(process.argv[2])).exec()
